import { spawnSync } from '@lic/support/children';
import type { ClientUnderTest } from './client-under-test.ts';

const mount = 'mount -t overlay -o "lowerdir=$OWN_ETC:/etc" overlay /etc && exec "$@"';
const enter = `[ -z "$OWN_ETC" ] || exec unshare --mount sh -c '${mount}' sh "$@"; exec "$@"`;

/** Whether `OWN_ETC` works here with this directory. It needs root, with namespaces. */
export function canOwnEtc(directory: string): boolean {
  return spawnSync('sh', ['-c', enter, 'sh', 'true'], { env: { ...process.env, OWN_ETC: directory } }).status === 0;
}

/** The same client. A driver with the variable `OWN_ETC` sees the files of that directory in a private `/etc`. */
export function withOwnEtc(client: ClientUnderTest): ClientUnderTest {
  return {
    ...client,
    async build() {
      const command = await client.build();
      return { ...command, argv: ['sh', '-c', enter, 'sh', ...command.argv] };
    },
  };
}
