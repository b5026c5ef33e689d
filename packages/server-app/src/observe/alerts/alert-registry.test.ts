import { type Notice, notice } from '@lic/protocol';
import { describe, expect, it } from 'vitest';
import { AlertRegistry, alertLimits } from './alert-registry.ts';

const mail = { id: 'mail', severity: 'warning' } as const;
const pager = { id: 'pager', severity: 'critical' } as const;
const expiring = notice('CERTIFICATE_ENDING', 'It expires.');

function see(registry: AlertRegistry, nowMs: number, ...present: readonly Notice[]): void {
  registry.observe({ present, isGone: () => true, ignore: [], afterMs: 0, nowMs, elapsedMs: nowMs });
}

it('is due by severity, and again when it becomes more severe', () => {
  const registry = new AlertRegistry();
  see(registry, 1, expiring);
  expect([registry.due(mail).length, registry.due(pager).length]).toEqual([1, 0]);
  registry.merge(registry.entries.map((entry) => ({ ...entry, sentTo: [mail.id] })));
  expect(registry.due(mail)).toEqual([]);
  see(registry, 2, { ...expiring, severity: 'critical' });
  for (const channel of [mail, pager]) expect(registry.due(channel)).toMatchObject([{ state: 'firing', sinceMs: 1 }]);
});

it('stays resolved when an older registry is merged, even if the clock went back, and is dropped after a day', () => {
  const registry = new AlertRegistry();
  see(registry, 1_000, expiring);
  const older = registry.entries;
  see(registry, 500);
  registry.merge(older);
  expect(registry.due(mail)).toMatchObject([{ state: 'resolved' }]);
  see(registry, 2_000 + alertLimits.resolvedMsMax);
  expect(registry.due(mail)).toEqual([]);
});

it('leaves a wrong year once license time was set back, even if a peer still has the entries of that year', () => {
  const wrongMs = 1e12;
  const lost = notice('SERVER_LOST', 'It is lost.');
  let latestMs = wrongMs;
  const registry = new AlertRegistry(() => latestMs);
  see(registry, wrongMs, expiring, lost);
  const ofPeer = registry.entries;
  latestMs = 5;
  see(registry, 5, lost);
  registry.merge(ofPeer);
  expect(registry.due(mail)).toMatchObject([
    { notice: { id: expiring.id }, state: 'resolved', changedMs: 5 },
    { notice: { id: lost.id }, state: 'firing', sinceMs: 5 },
  ]);
});

it('stays small under a flood of one code, without delaying other codes', () => {
  const registry = new AlertRegistry();
  for (let round = 1; round < 15; round++) {
    const flood = Array.from({ length: 30 }, (_, at) => notice('WRONG_SECRETS', 'Wrong.', { about: `${round}.${at}` }));
    see(registry, round, ...flood, expiring);
  }
  expect(registry.entries).toHaveLength(alertLimits.endedMax + alertLimits.firingPerCodeMax + 1);
  expect(registry.due(mail)[0]?.notice).toEqual(expiring);
});

describe('for a receiver that keeps alerts', () => {
  const keeper = { id: 'keeper', severity: 'warning', keeps: 'while-repeated' } as const;

  /** Delivers what is due, and describes it. */
  function deliver(registry: AlertRegistry): readonly string[] {
    const due = registry.due(keeper);
    registry.merge(due.map((entry) => ({ ...entry, sentTo: [keeper.id] })));
    return due.map(({ state, notice: { severity }, sinceMs }) => `${state} ${severity} ${sinceMs}`);
  }

  function firing(): AlertRegistry {
    const registry = new AlertRegistry();
    see(registry, 1, expiring);
    expect(deliver(registry)).toEqual(['firing warning 1']);
    return registry;
  }

  it('ends the warning that has become critical', () => {
    const registry = firing();
    see(registry, 2, { ...expiring, severity: 'critical' });
    expect(registry.due(mail)).toHaveLength(1);
    expect(deliver(registry)).toEqual(['firing critical 1', 'replaced warning 1']);
  });

  it('ends an alert whose cause has come back before the resolution was delivered, and only once', () => {
    const registry = firing();
    const stale = registry.entries;
    see(registry, 2);
    see(registry, 3, expiring);
    expect(deliver(registry)).toEqual(['replaced warning 1', 'firing warning 3']);
    registry.merge(stale);
    expect(deliver(registry)).toEqual([]);
  });

  it('ends one of the two alerts that separated servers have sent for one cause', () => {
    const [one, other] = [firing(), new AlertRegistry()];
    see(other, 5, expiring);
    deliver(other);
    const [ofOne, ofOther] = [one.entries, other.entries];
    one.merge(ofOther);
    other.merge(ofOne);
    expect(one.entries).toEqual(other.entries);
    expect(deliver(one)).toEqual(['replaced warning 1']);
  });

  it('ends an alert whose code is now ignored', () => {
    const registry = firing();
    registry.observe({ present: [], isGone: () => false, ignore: [expiring.code], afterMs: 0, nowMs: 2, elapsedMs: 2 });
    expect([registry.due(mail), deliver(registry)]).toEqual([[], ['replaced warning 1']]);
  });

  it('repeats an acknowledged alert, none that has become harmless, and a resolution for a while', () => {
    const registry = firing();
    see(registry, 2, { ...expiring, acknowledged: { at: '' } });
    expect(registry.repeated(keeper)).toHaveLength(1);
    expect(registry.repeated({ ...keeper, keeps: 'until-resolved' })).toEqual([]);
    see(registry, 3, { ...expiring, severity: 'info' });
    expect(registry.repeated(keeper)).toEqual([]);
    see(registry, 4);
    deliver(registry);
    expect(registry.repeated(keeper)).toMatchObject([{ state: 'resolved' }]);
    see(registry, 4 + alertLimits.resolvedRepeatMs);
    expect(registry.repeated(keeper)).toEqual([]);
  });
});
