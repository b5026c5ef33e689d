/** The name of the environment variable with a vendor's servers, such as `ACME_LICENSE_SERVERS`. */
export const serversVariable = (vendor: string): string =>
  `${vendor.toUpperCase().replace(/\W/g, '_')}_LICENSE_SERVERS`;
