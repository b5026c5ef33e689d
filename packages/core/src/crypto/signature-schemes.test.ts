import { testSignatureScheme } from '@lic/testkit';
import { describe, it } from 'vitest';
import * as node from './node.ts';
import * as web from './web.ts';

for (const { name, makeScheme, makeReference, settlesAtOnce } of [
  { name: 'Ed25519 on node:crypto', makeScheme: () => node.ed25519Scheme, settlesAtOnce: true },
  { name: 'RSA-PSS on node:crypto', makeScheme: () => node.rsaPssScheme, settlesAtOnce: true },
  {
    name: 'Ed25519 on Web Crypto',
    makeScheme: () => web.ed25519Scheme,
    makeReference: () => node.ed25519Scheme,
    settlesAtOnce: false,
  },
  {
    name: 'RSA-PSS on Web Crypto',
    makeScheme: () => web.rsaPssScheme,
    makeReference: () => node.rsaPssScheme,
    settlesAtOnce: false,
  },
])
  testSignatureScheme(
    // Generating RSA keys takes seconds.
    { describe: (title, cases) => describe(title, { tags: name.startsWith('RSA') ? 'slow' : [] }, cases), it },
    { name, capabilities: { settlesAtOnce }, makeScheme, ...(makeReference && { makeReference }) },
  );
