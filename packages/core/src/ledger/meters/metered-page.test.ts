import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { LedgerFixture, type TestFeature } from '../testing/ledger-fixture.ts';

const page = readFileSync(new URL('../../../../../docs/sell/licenses.md', import.meta.url), 'utf8');
const [, features = ''] = /```json metered\n(.*?)```/s.exec(page) ?? [];
const [, scenario = ''] = /```text metered\n(.*?)```/s.exec(page) ?? [];
const line = /^(?<at>\S+) +(?<who>\w+) +(?<count>\d+) (?<feature>\w+)(?:, or (?<countMin>\d+))? +(?<outcome>\S.*)$/;

const until = (ms: number | undefined) => (ms === undefined ? '' : ` until ${new Date(ms).toISOString().slice(0, 10)}`);

it('docs/sell/licenses.md shows the outcomes of its consumptions', () => {
  const fixture = new LedgerFixture(JSON.parse(features) as readonly TestFeature[]);
  const lines = scenario.trim().split('\n');
  const actual = lines.map((text, at) => {
    const { at: time = '', who = '', count, feature = '', countMin, outcome = '' } = line.exec(text)?.groups ?? {};
    fixture.atMs = Date.parse(time);
    const request = { count: Number(count), ...(countMin === undefined ? {} : { countMin: Number(countMin) }) };
    const reply = fixture.client(`${who}-${at}`).consume(feature, request);
    const before = text.slice(0, text.length - outcome.length);
    if (reply.kind === 'denied') return `${before}${reply.denial.code}${until(reply.denial.earliestMs)}`;
    if (reply.kind !== 'consumed') return before + reply.kind;
    const { version, count: used, overdraft, left, resetsAtMs } = reply.consumption;
    const flag = overdraft === true ? ', overdraft' : '';
    return `${before}used ${used} of ${version}${flag}, ${left} left${until(resetsAtMs)}`;
  });
  expect(actual).toEqual(lines);
});
