/**
 * The import paths that the API reference covers, each with the exports that a newcomer needs, in reading order.
 *
 * @type {Record<string, string[]>}
 */
export const referenceModules = {
  '@lic/client/node': ['createClient', 'NodeClientOptions', 'ActivatingClient'],
  '@lic/client': ['createClient', 'ClientOptions', 'ProductClient', 'CheckoutOptions', 'Grant', 'DenialError'],
  '@lic/transport-tcp': ['tls', 'tcp'],
  '@lic/transport-ws': ['wss', 'ws'],
  '@lic/server/testing': ['startTestServer', 'TestServerOptions', 'TestServer'],
  '@lic/vendor': ['Office', 'Order', 'Sales', 'Shop'],
  '@lic/vendor/service': ['OfficeService'],
  '@lic/vendor/store': ['OfficeStore'],
  '@lic/office-postgres': ['PostgresStore'],
};
