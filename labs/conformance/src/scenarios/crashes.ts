import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { protocolLimits } from '@lic/protocol/internal';
import { sleep } from '@lic/support/waiting';
import { unreapedProcess } from '@lic/support/zombie';
import { expectEqual, expectError, expectFailure, expectThat } from '../runner/expectations.ts';
import type { Player } from '../runner/player.ts';
import type { FakeScenario, Scenario, TriadScenario } from '../runner/scenario.ts';
import { Workstation } from '../runner/workstation.ts';
import type { Target } from '../servers/servers.ts';
import { features } from './terms.ts';

const { processesMax, processIdMax } = protocolLimits;

/** What a denial says if a seat of the same user and host has lost its connection. */
const earlierProgram = 'An earlier program run by this user';

const probeEveryMs = 250;

/** The longest lease that a restart frees. It outlasts a scenario on a busy machine. */
const longLease = { count: 1, leaseSeconds: 300 };

/**
 * Waits until the leader has noticed that the feature's holder has lost its connection. Only a denial shows that
 * immediately, so this asks with a client of its own, and leaves the scenario's product its first try.
 */
async function untilHolderIsMissed(player: Player, target: Target, feature: string): Promise<void> {
  const probe = await player.open(target);
  const endMs = performance.now() + player.trace.timeoutMs;
  while (!(await expectError(probe.checkout(feature), 'NO_SEATS')).message.includes(earlierProgram)) {
    expectThat(performance.now() < endMs, `Expected the message to have "${earlierProgram}".`);
    await sleep(probeEveryMs);
  }
  await probe.close();
}

/** Takes a seat in a process of its own, and kills that process. */
async function crashWithSeat(player: Player, target: Target, feature: string): Promise<void> {
  const driver = player.startDriver({});
  await player.checkout(target, feature, { driver });
  await player.kill(driver);
}

const restart: TriadScenario = {
  name: 'crash: a killed product has its seat in the first checkout after its restart',
  triad: 'shared',
  features: { solve: { count: 1 } },
  async play(player, { triad, feature }) {
    const colleague = await player.open(triad, { user: 'bob' });
    await crashWithSeat(player, triad, feature('solve'));
    await expectError(colleague.checkout(feature('solve')), 'NO_SEATS', 'another user of the machine');
    const seat = await player.checkout(triad, feature('solve'), { driver: player.startDriver({}) });
    await triad.untilTaken(feature('solve'), 1);
    await seat.expectKept();
  },
};

const survivor: TriadScenario = {
  name: 'crash: a process without a connection keeps its seat while it runs or is stopped, and the denial says so',
  triad: 'shared',
  features: { solve: longLease, mesh: longLease },
  async play(player, { triad, feature }) {
    const gates = await Promise.all(triad.addresses.map((address) => player.gate(address)));
    const setBlocked = (isBlocked: boolean): void => {
      for (const gate of gates) Object.assign(gate, { isBlocked }).cut();
    };
    const driver = player.startDriver({});
    const earlier = await player.open(triad.behind(gates), { driver });
    const seat = await earlier.checkout(feature('solve'));
    const later = await player.open(triad);
    const expectDenied = () => expectFailure(later.checkout(feature('solve')), 'NO_SEATS', earlierProgram);

    setBlocked(true);
    await untilHolderIsMissed(player, triad, feature('solve'));
    await expectDenied();
    await driver.pause();
    await expectDenied().finally(() => driver.resume());
    setBlocked(false);
    // This call needs the session, so its answer follows any news of the first seat.
    await earlier.checkout(feature('mesh'));
    await seat.expectKept();

    // Only the life of the process has protected the seat.
    setBlocked(true);
    await untilHolderIsMissed(player, triad, feature('solve'));
    await expectDenied();
    await player.kill(driver);
    await later.checkout(feature('solve'));
  },
};

/** The value of this machine. It is computed as the protocol's page says, without the clients' code. */
function machineValue(): string {
  const bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  const lines = ['lic-machine-1', bootId, readlinkSync('/proc/self/ns/pid'), hostname()];
  return createHash('sha256').update(lines.join('\n')).digest('base64url');
}

const ascending = (ids: readonly number[]): number[] => ids.toSorted((one, other) => one - other);

const questions: FakeScenario = {
  name: 'crash: a client names its machine as all others do, and reports only processes that have ended',
  isSlow: true,
  async play(player) {
    const server = await player.fake({ features });
    const laptop = await Workstation.start(player);
    const seat = await (await laptop.open(server)).checkout('compare');
    const { process: own } = await server.untilHeard('hello');
    if (own === undefined) throw new Error('The hello has no "process".');
    expectEqual('the value of the machine', own.machine, machineValue());

    let number = 0;
    const expectEnded = async (what: string, ids: readonly number[], ended: readonly number[]): Promise<void> => {
      number += 1;
      for (const socket of server.sockets) server.write(socket, JSON.stringify({ t: 'checkProcesses', number, ids }));
      const isAnswer = (message: { readonly number: number }): boolean => message.number === number;
      const answer = await player.trace.until(`the answer on ${what}`, () =>
        server.all('processesEnded').find(isAnswer),
      );
      expectEqual(`the ended ones of ${what}`, ascending(answer.ids), ascending(ended));
    };
    // Linux gives no process such a high id.
    const unused = Array.from({ length: processesMax + 8 }, (_, at) => processIdMax - at);
    const other = player.own(await unreapedProcess());
    await expectEnded('living processes', [1, process.pid, other.pid, own.id], []);
    await other.kill();
    await expectEnded('a zombie and an unused id', [other.pid, own.id, processIdMax], [other.pid, processIdMax]);
    await expectEnded('bad ids', [0, -1, -other.pid, processIdMax + 1, 2 ** 32 + other.pid], []);
    await expectEnded('no ids', [], []);
    await expectEnded('too many ids', unused, unused.slice(0, processesMax));
    await seat.expectKept();
    await laptop.expectKeptSecret([own.machine]);
  },
};

/** What becomes of the seats of a product that is killed. Only on Linux can every client name its process. */
export const crashScenarios: readonly Scenario[] = process.platform === 'linux' ? [restart, survivor, questions] : [];
