import { describe, expect, it } from 'vitest';
import { incidentsVersion } from './ledger-versions.ts';
import { ledgerLimits } from './limits.ts';
import { LedgerRig } from './testing/ledger-rig.ts';

const features = [{ name: 'compare', count: 1 }];
const incident = { kind: 'incident', code: 'OTHER_INSTANCE', text: 'Another triad serves this license.' } as const;

describe('an incident', () => {
  it('is a line of the usage record', () => {
    const { reply, lines } = new LedgerRig(features).run(incident);
    expect(reply).toEqual({ kind: 'ok' });
    expect(lines.map(({ line }) => JSON.parse(line) as unknown)).toMatchObject([incident]);
  });

  it('is no command before its ledger version, as for released servers: not even license time moves', () => {
    const rig = new LedgerRig(features, { ledgerVersion: incidentsVersion - 1 });
    const before = rig.ledger.hash();
    rig.atMs += 1000;
    expect(rig.run(incident)).toMatchObject({ reply: { kind: 'rejected', code: 'BAD_COMMAND' }, lines: [] });
    expect(rig.ledger.hash()).toBe(before);
    rig.run({ kind: 'raiseVersion', ledgerVersion: incidentsVersion });
    expect(rig.reply(incident)).toEqual({ kind: 'ok' });
  });

  it('has a bounded text', () => {
    const rig = new LedgerRig(features);
    const text = 'x'.repeat(ledgerLimits.incidentCharsMax);
    expect(rig.reply({ ...incident, text })).toEqual({ kind: 'ok' });
    expect(rig.reply({ ...incident, text: `${text}x` })).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
  });
});
