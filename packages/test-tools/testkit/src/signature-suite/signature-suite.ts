import type { SignatureScheme } from '@lic/interfaces';
import { expect } from '../suite/expect.ts';
import { manifestCases } from '../suite/manifest.ts';
import { casesOn } from '../suite/promise.ts';
import type { SuiteRunner } from '../suite/suite-runner.ts';
import { keyCases } from './key-cases.ts';
import { message } from './samples.ts';
import type { KeyPair, SchemeCaseContext, SignatureSuiteOptions } from './scheme-subject.ts';
import { signatureCases } from './signature-cases.ts';

/** Proves the contract of `SignatureScheme`, sentence by sentence. Every implementation passes it. */
export function testSignatureScheme(
  runner: SuiteRunner,
  { name, capabilities, makeScheme, makeReference }: SignatureSuiteOptions,
): void {
  const cases = casesOn(runner);
  const scheme = makeScheme();
  let made: Promise<readonly [KeyPair, KeyPair]> | undefined;
  const keyPairs = (): Promise<readonly [KeyPair, KeyPair]> => {
    made ??= Promise.all([scheme.generate(), scheme.generate()]);
    return made;
  };
  const context: SchemeCaseContext = { cases, scheme, keyPairs };
  cases.describe(`signature scheme: ${name}`, () => {
    manifestCases(cases, capabilities, { settlesAtOnce: () => settlesAtOnce(context) });
    keyCases(context);
    signatureCases(context);
    if (makeReference !== undefined) referenceCases(context, makeReference());
  });
}

/** More microtask iterations than any chain of promises here needs. */
const iterationsMax = 100;

async function settlesAtOnce({ scheme, keyPairs }: SchemeCaseContext): Promise<boolean> {
  const [{ privateKeyPem, publicKey }] = await keyPairs();
  let isSettled = false;
  const work = async (): Promise<void> => {
    await scheme.publicKeyOf(privateKeyPem);
    await scheme.verify(publicKey, message, await scheme.sign(privateKeyPem, message));
    isSettled = true;
  };
  const done = work();
  for (let turn = 0; turn < iterationsMax; turn++) await Promise.resolve();
  const isAtOnce = isSettled;
  await done;
  return isAtOnce;
}

function referenceCases({ cases: { describe, it }, scheme, keyPairs }: SchemeCaseContext, reference: SignatureScheme) {
  const isEd25519 = scheme.alg === 'Ed25519';
  describe('beside another implementation', () => {
    it(
      'accepts what the other signs, and the other accepts its own',
      '`Ed25519` (RFC 8032) or `RSA-PSS` (RFC 8017; SHA-256, MGF1 with SHA-256, salt of 32 bytes).',
      async () => {
        const pairs = [...(await keyPairs()), isEd25519 ? await reference.generate() : undefined];
        for (const pair of pairs) {
          if (!pair) continue;
          const own = await scheme.sign(pair.privateKeyPem, message);
          const others = await reference.sign(pair.privateKeyPem, message);
          expect(await reference.verify(pair.publicKey, message, own)).toBe(true);
          expect(await scheme.verify(pair.publicKey, message, others)).toBe(true);
          expect(await reference.publicKeyOf(pair.privateKeyPem)).toBe(pair.publicKey);
          if (isEd25519) expect(own).toEqual(others);
        }
      },
    );
  });
}
