/** The characters of the generated texts in which Windows-1252 differs from Latin-1. */
const windowsBytes: Readonly<Record<string, string>> = { '€': '\x80', '“': '\x93', '”': '\x94', '–': '\x96' };

/** How editors save a text. */
export const encodings = {
  'UTF-8': (text: string) => Buffer.from(text),
  'UTF-8 with BOM': (text: string) => Buffer.from(`\ufeff${text}`),
  'UTF-8 with a last line in Windows-1252': (text: string) =>
    Buffer.concat([Buffer.from(text), Buffer.from('\n# Grüße', 'latin1')]),
  'UTF-16LE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  'Windows-1252': (text: string) => Buffer.from(Array.from(text, (one) => windowsBytes[one] ?? one).join(''), 'latin1'),
};

/** How an editor saves a text. */
export type Encoding = keyof typeof encodings;

/** The names of {@link encodings}. */
export const encodingNames = Object.keys(encodings) as readonly Encoding[];
