/** A kind of file that users pass. */
export interface FileKind {
  /** Its name in errors. */
  readonly name: string;
  /** A limit above the size of any real file of this kind. A larger file is refused without being read. */
  readonly bytesMax: number;
  /** The error code if the file can't be opened. Default: the system's, such as `ENOENT`. */
  readonly missing?: string;
  /** Whether the file holds a secret, which a user may give in the place of its path. */
  readonly isSecret?: boolean;
}

/** Codes of files that are refused, whatever their purpose. */
export const fileRefusals = ['FILE_NOT_REGULAR', 'FILE_TOO_LARGE', 'FILE_ENCODING'] as const;

const kib = 1024;
const mib = 1024 * kib;

/** The files that `lic` reads, with their limits. UTF-16 takes two bytes for a letter. */
export const fileKinds = {
  /** A license has at most 1.25 MB; a file may have several. */
  license: { name: 'license', bytesMax: 4 * mib, missing: 'USAGE' },
  terms: { name: 'terms', bytesMax: 4 * mib, missing: 'USAGE' },
  request: { name: 'request', bytesMax: 4 * mib, missing: 'USAGE' },
  statement: { name: 'statement', bytesMax: 8 * mib, missing: 'USAGE' },
  policy: { name: 'policy', bytesMax: 16 * mib, missing: 'USAGE' },
  customers: { name: 'customer file', bytesMax: 16 * mib, missing: 'USAGE' },
  staff: { name: 'staff list', bytesMax: 16 * mib, missing: 'USAGE' },
  configuration: { name: 'configuration', bytesMax: 256 * kib, missing: 'CONFIG_INVALID' },
  key: { name: 'key file', bytesMax: 64 * kib, missing: 'KEY_FILE_MISSING', isSecret: true },
  token: { name: 'token file', bytesMax: 4 * kib, missing: 'USAGE', isSecret: true },
  licenseKey: { name: 'license key', bytesMax: 4 * kib, isSecret: true },
  hostingSecret: { name: "hosting secret's file", bytesMax: 4 * kib, missing: 'USAGE', isSecret: true },
  /** Four times the size of a typical system CA bundle. */
  certificates: { name: 'certificates', bytesMax: mib, missing: 'USAGE' },
  /** The file may also have the chain. */
  tlsKey: { name: 'TLS key', bytesMax: mib, missing: 'USAGE', isSecret: true },
  password: { name: 'password file', bytesMax: 4 * kib, missing: 'USAGE', isSecret: true },
  flexnetLicense: { name: 'FlexNet license', bytesMax: 16 * mib, missing: 'USAGE' },
  flexnetOptions: { name: 'FlexNet options file', bytesMax: 16 * mib, missing: 'USAGE' },
} as const satisfies Record<string, FileKind>;
