import { once } from 'node:events';
import { constants } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect } from 'vitest';
import { releasedBuild } from './shipped-libraries.ts';
import { signatureCases } from './signatures.ts';

/** What became of the processes of one search: see clients/c/tests/allocations. */
interface AllocationSearch {
  readonly use: 'first' | 'later';
  readonly isLasting: boolean;
  readonly crashes: readonly { readonly allocation: number; readonly signal: number }[];
  readonly recovered: number;
  /** The processes in which OpenSSL still failed when there was memory again. */
  readonly stuck: number;
}

/** Fails one in `stride` allocations of the released OpenSSL, while it verifies signatures and talks to a server. */
async function failAllocations(stride: number): Promise<readonly AllocationSearch[]> {
  const program = join(await releasedBuild('linux-x64', ['allocations']), 'tests/allocations');
  await using directory = await TemporaryDirectory.make();
  const request = 'openssl req -x509 -noenc -subj /CN=lic -keyout - -newkey ec -pkeyopt ec_paramgen_curve:P-256';
  const pem = await sh(request, directory.path);
  await using server = createServer({ key: pem, cert: pem }, (socket) => {
    socket.on('error', () => {}).write('a');
    socket.pipe(socket);
  });
  await once(server.listen(directory.at('socket')), 'listening');
  const cases: readonly { name: string }[] = JSON.parse(signatureCases());
  const names = ['Ed25519', 'Ed25519 of another text', 'RSA with 2048 bits', 'RSA of another text'];
  const signatures = JSON.stringify(names.map((name) => cases.findLast((each) => each.name === name)));
  const output = await outputOf([program, 'socket', signatures, String(stride)], directory.path);
  return JSON.parse(`[${output.trim().replaceAll('\n', ',')}]`);
}

/** Checks what clients/c/README.md says about failed allocations in OpenSSL. */
export async function expectSurvivalOfFailedAllocations(stride: number): Promise<void> {
  const searches = await failAllocations(stride);
  expect(searches.map(({ use }) => use)).toEqual(['first', 'first', 'later', 'later']);
  // The first allocation is the client's check for free memory. A later OpenSSL may fix these hangs.
  const hangs = [2, 3].map((allocation) => ({ allocation, signal: constants.signals.SIGALRM }));
  for (const { use, crashes, recovered, stuck } of searches) {
    expect(recovered + stuck).toBeGreaterThan(1_000 / stride);
    if (use === 'first') expect(hangs).toEqual(expect.arrayContaining([...crashes]));
    else expect({ crashes, stuck }).toEqual({ crashes: [], stuck: 0 });
  }
}
