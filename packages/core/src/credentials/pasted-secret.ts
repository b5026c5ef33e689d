/** A secret of the office. A mail program may have wrapped its line. */
const prefixedSecret = /lic-\s*(?:admin|hosting-\d+|staff-\S+?)-(?:\s*[\da-f]){64}(?![\da-f])/g;

/** A server's token or a secret of `lic admin add`, which have no prefix: after words that end in a colon, or in quotes. */
const bareSecret = /^(?:.*:\s+|Bearer\s+|LIC_ADMIN_TOKEN=)?[\p{QMark}`<]*([\w-]{43})[\p{QMark}`>]*$/su;

/** A longer text is not searched. All that a command prints around a secret is much shorter. */
const textCharsMax = 4096;

/**
 * Finds a secret that lic has generated in the text that a user has pasted, which may have quotes, other words and
 * invisible characters too. Any other text is only trimmed, since a server's `admin.token` may be written by hand.
 */
export function pastedSecret(text: string): string {
  if (text.length > textCharsMax) return text.trim();
  const visible = text
    .replaceAll(/[\p{Cf}\p{DI}]/gu, '')
    .replaceAll(/\p{Dash}/gu, '-')
    .trim();
  const found = visible.match(prefixedSecret)?.map((one) => one.replaceAll(/\s/g, ''));
  const [secret, other] = new Set(found);
  if (secret !== undefined && other === undefined) return secret;
  return bareSecret.exec(visible)?.[1] ?? text.trim();
}
