/** Whether this is the text of a public key, or of several, and not the path of their file. */
export const isKeyText = (text: string): boolean => /^\s*(ed25519:|rsa:|-----BEGIN)/.test(text);
