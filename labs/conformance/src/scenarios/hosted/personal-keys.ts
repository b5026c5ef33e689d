import { rm } from 'node:fs/promises';
import { dayMs } from '@lic/runtime/internal/durations';
import { expectEqual, expectError, expectThat } from '../../runner/expectations.ts';
import type { Player } from '../../runner/player.ts';
import type { HostedScenario, Site } from '../../runner/scenario.ts';
import { Workstation } from '../../runner/workstation.ts';
import type { HostedServer } from '../../servers/hosted-server.ts';
import { lentTerms } from '../borrows.ts';

/** Players share the customer, so each one names its users as it names its features. */
type Stage = (player: Player, site: Site<HostedServer>) => Promise<void>;

async function expectDenial(call: Promise<unknown>, code: string, reason: RegExp): Promise<void> {
  const { message } = await expectError(call, code);
  expectThat(reason.test(message.replace(code, '')), `Expected the message to match ${reason}.\n${message}`);
}

/** The sessions that other stages leave would keep the server awake, so this stage is the first. */
const askSleepingServer: Stage = async (player, { triad, feature, together }) => {
  const dora = feature('dora');
  const laptop = await Workstation.start(player);
  const borrower = await laptop.open(triad);
  await borrower.activate(await triad.addUser(dora));
  const borrow = { file: await player.file('a.borrow'), feature: feature('lent'), forMs: dayMs };
  await borrower.borrow(borrow);
  await borrower.close();
  await triad.removeUser(dora);

  // The hosting process answers only for keys that have reached the server since their end.
  const running = await laptop.open(triad);
  await expectDenial(running.checkout(feature('view')), 'KEY_REMOVED', /removed/);
  await together(() => triad.untilAsleep());

  const started = await laptop.open(triad);
  await expectDenial(running.checkout(feature('view')), 'KEY_REMOVED', /removed/);
  await expectDenial(started.checkout(feature('view')), 'KEY_REMOVED', /removed/);
  await together(async () => expectThat(await triad.isAsleep(), 'A denial has woken the server.'));

  await started.returnBorrow(borrow.file);
  await triad.untilTaken(feature('lent'), 0);
  await running.close();
  await started.close();
};

/** One program runs while its user's key is replaced, removed, and issued again. */
const leaveAndReturn: Stage = async (player, { triad, feature }) => {
  const ann = feature('ann');
  const laptop = await Workstation.start(player);
  const product = await laptop.open(triad, { user: 'mallory' });
  const first = await triad.addUser(ann);
  await product.activate(first);
  const seat = await product.checkout(feature('solve'));
  const borrow = { file: await player.file('a.borrow'), feature: feature('lent') };
  await product.borrow({ ...borrow, forMs: dayMs });
  expectEqual('the holders', await triad.holdersOf(feature('solve')), [ann]);
  expectEqual('the borrowers', await triad.holdersOf(feature('lent')), [ann]);

  const second = await triad.addUser(ann, { replace: true });
  await expectDenial(product.checkout(feature('view')), 'KEY_REPLACED', /replaced/);
  await product.activate(second);
  await (await product.checkout(feature('view'))).checkin();
  await seat.expectKept();

  const waiter = product.queue(feature('solve'));
  await waiter.untilPosition(1);
  await triad.removeUser(ann);
  await expectDenial(waiter.seat(), 'KEY_REMOVED', /removed/);
  await seat.expectEnd('removed');
  await triad.untilTaken(feature('solve'), 0);
  await (await player.openBorrow(triad, borrow)).checkin();
  await product.returnBorrow(borrow.file);
  await triad.untilTaken(feature('lent'), 0);

  const third = await triad.addUser(ann);
  await expectDenial(product.borrow({ ...borrow, forMs: dayMs }), 'KEY_REMOVED', /removed/);
  await product.activate(third);
  await (await product.checkout(feature('solve'))).checkin();
  await product.close();
  await laptop.expectKeptSecret([first, second, third]);
};

const runJob: Stage = async (player, { triad, feature }) => {
  const nightly = feature('nightly');
  const runner = await Workstation.start(player, { ACME_LICENSE_KEY: await triad.addUser(nightly, { isJob: true }) });
  const job = await runner.open(triad);
  const seat = await job.checkout(feature('job'));
  expectEqual('the holders', await triad.holdersOf(feature('job')), [nightly]);

  await triad.addUser(nightly, { replace: true });
  await expectDenial(job.checkout(feature('view')), 'KEY_REPLACED', /replaced/);
  await seat.expectKept();
  await seat.checkin();
  await triad.untilTaken(feature('job'), 0);
  await triad.removeUser(nightly);
  await expectDenial((await runner.open(triad)).checkout(feature('job')), 'KEY_REMOVED', /removed/);
};

/** The machine's record is the newer one, and would win if clients ranked both records alike. */
const shareMachine: Stage = async (player, { triad, feature }) => {
  const cleo = feature('cleo');
  const config = await player.file('config');
  const etc = await player.file('etc');
  const activate = async (directory: string, key: string): Promise<void> => {
    const installer = await Workstation.start(player, { XDG_CONFIG_HOME: directory });
    await (await installer.open(triad)).activate(key);
  };
  await activate(config, await triad.addUser(cleo));
  await activate(etc, triad.key);

  const desk = await Workstation.start(player, { XDG_CONFIG_HOME: config, OWN_ETC: etc });
  const product = await desk.open(triad);
  await product.checkout(feature('desk'));
  expectEqual('the holders', await triad.holdersOf(feature('desk')), [cleo]);
  await triad.removeUser(cleo);
  await expectDenial(product.checkout(feature('view')), 'KEY_REMOVED', /removed/);
  await product.close();

  // The machine's key would have got that seat.
  await rm(config, { recursive: true });
  await (await (await desk.open(triad)).checkout(feature('view'))).checkin();
};

/** The switch concerns all players, so this stage is the last. */
const requireKeys: Stage = async (player, { triad, feature, together }) => {
  const expired = await triad.addUser(feature('intern'), { forMs: 1 });
  const laptop = await Workstation.start(player);
  const product = await laptop.open(triad, { user: 'login' });
  await product.activate(triad.key);
  const seat = await product.checkout(feature('view'));
  await together(() => triad.requirePersonalKeys());
  await expectDenial(product.checkout(feature('view')), 'KEY_REQUIRED', /personal key/);
  const key = await triad.addUser(feature('bob'));
  await product.activate(key);
  await expectDenial(product.checkout(feature('view')), 'KEY_OTHER_USER', /restart/i);
  await seat.expectKept();
  await product.close();
  await triad.untilTaken(feature('view'), 0);

  const restarted = await laptop.open(triad, { user: 'login' });
  await restarted.checkout(feature('view'));
  expectEqual('the holders', await triad.holdersOf(feature('view')), [feature('bob')]);
  await restarted.close();

  const intern = await laptop.open(triad);
  await intern.activate(expired);
  await expectDenial(intern.checkout(feature('view')), 'KEY_EXPIRED', /expired/);
};

/** It turns the license key off, so it needs the hosted server for itself. A machine-wide key needs `withOwnEtc`. */
export function personalKeysScenario({ hasOwnEtc }: { readonly hasOwnEtc: boolean }): HostedScenario {
  const stages = [askSleepingServer, leaveAndReturn, runJob, ...(hasOwnEtc ? [shareMachine] : []), requireKeys];
  const scope = hasOwnEtc ? 'also beside a machine-wide key' : 'without a machine-wide key, which needs root';
  return {
    name: `a personal key decides the name, and its user learns why it has ended, ${scope}`,
    triad: 'hosted',
    features: {
      solve: { count: 1, policy: { exclude: [{ user: 'mallory' }] } },
      view: { count: 3 },
      job: { count: 1 },
      desk: { count: 1 },
      lent: lentTerms,
    },
    async play(player, site) {
      for (const stage of stages) await stage(player, site);
    },
  };
}
