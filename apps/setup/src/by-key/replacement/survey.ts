import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { probeServer } from '@lic/common/src/remote/probe.ts';
import { parseLicense, splitLicenses } from '@lic/core';
import type { StatusReport } from '@lic/protocol';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import type { Sighting, Survey } from './facts.ts';
import { keysOf } from './lineage.ts';

/** A server without a quorum gets this long to end an election, so that nobody is told to recover a healthy triad. */
const electionMs = 2_000;

/**
 * Asks all addresses simultaneously. The answers are not verified, so a license in them must be verified before its
 * use.
 */
export async function survey(addresses: readonly string[]): Promise<Survey> {
  const answers = await Promise.all(addresses.map(settledAnswerAt));
  return {
    sightings: answers.filter((answer) => typeof answer === 'object'),
    busy: addresses.filter((_, at) => answers[at] === 'stalled'),
  };
}

async function settledAnswerAt(address: string): Promise<Sighting | 'stalled' | 'silent'> {
  const answer = await answerAt(address);
  if (typeof answer === 'string' || answer.role === 'empty' || answer.hasQuorum) return answer;
  await sleep(runtime, electionMs);
  return answerAt(address);
}

/** Asks one address once. Throws `SERVER_TOO_OLD`. */
export function answerAt(address: string): Promise<Sighting | 'stalled' | 'silent'> {
  return probeServer(address, async (connection): Promise<Sighting> => {
    const { welcome } = connection;
    const report = await connection.status();
    const licenseText = welcome.license ?? '';
    const license = parseLicense(splitLicenses(licenseText)[0]);
    const inForce = keysOf(configuredServers({}, license));
    // A server that is being replaced votes until it is fenced, while its name belongs to its successor already.
    const name = inForce.includes(welcome.server.key) ? welcome.server.name : undefined;
    const isOutside = welcome.instance === null || welcome.state === 'fenced';
    return {
      address,
      key: welcome.server.key,
      vendor: license.vendor,
      role: isOutside ? 'empty' : roleIn(report, name),
      instance: welcome.instance,
      hasQuorum: report.quorum && report.licenseTime !== null,
      inForce,
      licenseText,
    };
  });
}

function roleIn({ servers, licenseTime }: StatusReport, name: string | undefined): Sighting['role'] {
  const own = servers.find((server) => server.name === name);
  const hasVote = own?.state !== 'learner' && (own?.member ?? 'voter') === 'voter';
  if (hasVote) return 'voter';
  return licenseTime === null ? 'empty' : 'learner';
}
