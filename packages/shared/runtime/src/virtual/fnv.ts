/** As a signed integer, so that V8 keeps the loops below in integer arithmetic. */
const offsetBasis = 0x811c9dc5 | 0;
const prime = 0x01000193;

/** FNV-1a over UTF-16 code units, as a signed 32-bit integer. */
export function hashText(text: string): number {
  let hash = offsetBasis;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), prime);
  return hash;
}

/** FNV-1a over bytes, as a signed 32-bit integer. */
export function hashBytes(bytes: Uint8Array): number {
  let hash = offsetBasis;
  for (let at = 0; at < bytes.length; at++) hash = Math.imul(hash ^ bytes[at]!, prime);
  return hash;
}
