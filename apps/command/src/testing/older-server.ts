import { randomUUID } from 'node:crypto';
import { readIdentity } from '@lic/common/src/keys/key-files.ts';
import { ed25519Scheme } from '@lic/core';
import type { StatusReport } from '@lic/protocol';
import { welcomeText } from '@lic/protocol/internal';
import type { InProcessTriad } from './in-process-triad.ts';
import { type Tampering, tamperingRelay } from './tampering-relay.ts';

/** What an older release does differently. */
export interface OlderRelease extends Pick<Tampering, 'admin' | 'status'> {
  /** The fields that its welcome lacks besides `adminRevision`. */
  readonly welcomeLacks?: readonly string[];
  readonly report?: (report: StatusReport) => StatusReport;
}

/** A relay that makes the first server of a triad look like one of an older release. */
export async function olderServer(
  triad: InProcessTriad,
  { welcomeLacks = [], report = (same) => same, ...tampering }: OlderRelease,
): Promise<{ readonly address: string } & AsyncDisposable> {
  const { privateKeyPem } = await readIdentity((await triad.config(1)).identity);
  const bootId = randomUUID();
  const signedAgain = async (welcome: object): Promise<string> => {
    const kept = Object.entries(welcome).filter(([name]) => name !== 'adminRevision' && !welcomeLacks.includes(name));
    const fields = { ...Object.fromEntries(kept), bootId };
    const signature = await ed25519Scheme.sign(privateKeyPem, new TextEncoder().encode(welcomeText(fields)));
    return JSON.stringify({ ...fields, signature: Buffer.from(signature).toString('base64url') });
  };
  return tamperingRelay(triad.addresses[0]!, {
    ...tampering,
    welcome: (client, welcome) => void signedAgain(welcome).then((text) => client.send(text)),
    statusAnswer(client, message) {
      const answer = message as typeof message & { readonly report: StatusReport };
      client.send(JSON.stringify({ ...answer, report: report(answer.report) }));
    },
  });
}

/** The report as the last unsupported release makes it. */
export function reportOfOlderRelease({ ledgerVersion: _, ...report }: StatusReport): StatusReport {
  return { ...report, servers: report.servers.map((server) => ({ ...server, version: '1.0.0' })) };
}
