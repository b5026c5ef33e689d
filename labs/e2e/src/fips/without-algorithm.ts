import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { builtOnce } from '@lic/support/built-once';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';

const provider = 'labs/e2e/src/fips/provider.c';

/** The variables under which Node and the system's OpenSSL 3 lack one algorithm, as they do in FIPS mode. */
export async function withoutAlgorithm(name: 'ED25519' | 'RSA' | 'SCRYPT'): Promise<Record<string, string>> {
  const directory = await builtOnce('limited-provider', [provider], async (out) => {
    const module = join(out, 'limited.so');
    await outputOf(['cc', '-shared', '-fPIC', '-Wall', '-Wextra', '-Werror', inRepository(provider), '-o', module]);
    const sections = `[init]\nproviders=providers\n[providers]\nlimited=limited\n[limited]\nmodule=${module}\nactivate=1\n`;
    writeFileSync(join(out, 'openssl.cnf'), `openssl_conf=init\nnodejs_conf=init\n${sections}`);
  });
  return { OPENSSL_CONF: join(directory, 'openssl.cnf'), WITHOUT_ALGORITHM: name };
}
