import { dirname, resolve } from 'node:path';
import { parseServerConfig } from '@lic/common/src/config/server-config.ts';
import { parseYaml } from '@lic/common/src/files/parse-yaml.ts';

/** The keys that describe the site, and not a vendor's license. */
const siteKeys: ReadonlySet<string> = new Set([
  'tls',
  'alerts',
  'directory',
  'signIn',
  'trustedProxies',
  'profile',
  'usage',
  'limits',
  'public',
  'logLevel',
]);

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/**
 * The site's settings in the text of the configuration at `path`, as they are written there. Only their paths are made
 * absolute, so that all vendors use the same certificate and password files. Throws `CONFIG_INVALID`.
 */
export function sharedSettings(text: string, path: string): Readonly<Record<string, unknown>> {
  // The schema resolves paths, so a text is a path if its parsed value is the resolved text.
  const withPaths = (written: unknown, parsed: unknown): unknown => {
    if (typeof written === 'string') return parsed === resolve(dirname(path), written) ? parsed : written;
    if (!isObject(written) || !isObject(parsed)) return written;
    if (Array.isArray(written)) return written.map((one, at) => withPaths(one, parsed[at]));
    return Object.fromEntries(Object.entries(written).map(([key, one]) => [key, withPaths(one, parsed[key])]));
  };
  const parsed = parseServerConfig(text, path);
  const all = Object.entries(withPaths(parseYaml(text), parsed) ?? {});
  return Object.fromEntries(all.filter(([key]) => siteKeys.has(key)));
}
