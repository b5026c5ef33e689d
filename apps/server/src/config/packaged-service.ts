/** The configuration of the first vendor in the Debian package and the RPM. */
export const packagedFirstConfig = '/etc/lic/config.yaml';

/**
 * The systemd unit and data directory that the packages have for the configuration at this absolute path;
 * undefined for any other.
 */
export function packagedService(configPath: string): { readonly unit: string; readonly data: string } | undefined {
  const found = /^\/etc\/lic\/(?:([\w-]+)\/)?config\.yaml$/.exec(configPath);
  if (found === null) return undefined;
  const [, name] = found;
  return name === undefined
    ? { unit: 'lic', data: '/var/lib/lic' }
    : { unit: `lic@${name}`, data: `/var/lib/lic/${name}` };
}
