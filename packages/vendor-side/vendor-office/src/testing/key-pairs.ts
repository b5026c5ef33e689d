import { ed25519Scheme } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';

/** The identity key of a server with this number. */
export const serverKeyPair = (number: number) => ed25519Scheme.generate(new Uint8Array(32).fill(number));

/** The key of a sale's first administrator. */
export const administratorOf = ({ adminSecret = '' }: { readonly adminSecret?: string }) => adminKeyOf(adminSecret);
