import { fstatSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { failAtLongLine } from '@lic/common/src/files/long-lines.ts';
import { parseYaml } from '@lic/common/src/files/parse-yaml.ts';
import { readTermsFile } from '@lic/common/src/keys/license-input.ts';
import { print } from '@lic/common/src/output/print.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { errorCode, errorMessage } from '@lic/interfaces';
import * as z from 'zod';
import { checkFeatures, parseFeatures, RemoteControl } from '../../test-server/remote-control.ts';
import { startTestServer } from '../../test-server/start-test-server.ts';
import type { TestFeature } from '../../test-server/test-server.ts';

/** Options of `lic test-server`. */
export interface TestServerCommandOptions {
  readonly terms?: string;
}

/** `lic test-server`: runs a server for a product's tests, which control it through standard input. */
export async function testServer(words: readonly string[], { terms }: TestServerCommandOptions): Promise<number> {
  const features = [...(terms === undefined ? [] : await featuresIn(terms)), ...parseFeatures(words)];
  if (features.length === 0) throw usageError('Specify the features, for example: lic test-server compare=2 merge');
  using interrupted = untilInterrupted();
  await using server = await startTestServer({ features });
  const { vendorKey, tlsServers, wssServers, servers, webServers, adminToken } = server;
  print(JSON.stringify({ ready: true, vendorKey, tlsServers, wssServers, servers, webServers, adminToken }));
  if (interrupted.signal.aborted) return 0;
  if (hasNoInput()) await interrupted.first;
  else await answerCommands(new RemoteControl(server), interrupted.signal);
  return 0;
}

async function featuresIn(path: string): Promise<readonly TestFeature[]> {
  const source = await readTermsFile(path);
  const terms = z.object({ features: z.unknown() }).safeParse(typeof source === 'string' ? parseYaml(source) : source);
  if (terms.data?.features === undefined) throw usageError(`The terms file ${path} contains no "features".`);
  return checkFeatures(terms.data.features);
}

/** A shell gives a background job the null device as its input, whose end must not stop the server. */
function hasNoInput(): boolean {
  return process.stdin.isTTY !== true && fstatSync(0).isCharacterDevice();
}

async function answerCommands(control: RemoteControl, signal: AbortSignal): Promise<void> {
  failAtLongLine(process.stdin);
  for await (const line of createInterface({ input: process.stdin, signal })) {
    if (line.trim() === 'stop') break;
    if (line.trim() === '') continue;
    const answer = await control.carryOut(line).then(
      (fields) => ({ ok: true, ...fields }),
      (error: unknown) => ({ ok: false, code: errorCode(error), message: errorMessage(error) }),
    );
    print(JSON.stringify(answer));
  }
  // An open pipe would keep the process alive.
  process.stdin.destroy();
}
