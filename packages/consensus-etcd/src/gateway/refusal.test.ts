import { describe, expect, it } from 'vitest';
import { recorded } from './refusal.test.fixture.ts';
import { EtcdRefusal, readAnswer } from './refusal.ts';

const refusalOf = (read: () => unknown): unknown => {
  try {
    return read();
  } catch (error) {
    return error;
  }
};

describe.each(['3.4.23', '3.5.30'])('what etcd %s answers to', (version) => {
  it.each(recorded)('$to asks for: $remedy', ({ answers, remedy }) => {
    const answer = answers[version]!;
    const refusal = refusalOf(() => readAnswer(answer));

    expect(refusal).toBeInstanceOf(EtcdRefusal);
    expect(refusal).toMatchObject({ remedy });
    expect(answer.text).toContain(`"message":"${(refusal as EtcdRefusal).message}"`);
  });
});

it('an etcd 3.6 learner answers with a different code, and another member is still tried', () => {
  const text = '{"code":9, "message":"etcdserver: rpc not supported for learner"}';
  expect(() => readAnswer({ status: 400, text })).toThrow(expect.objectContaining({ remedy: 'elsewhere' }));
});

it('a port without the JSON gateway is distinguished from a failing member', () => {
  expect(() => readAnswer({ status: 404, text: '404 page not found\n' })).toThrow(
    /no JSON gateway \(HTTP 404: 404 page/,
  );
  expect(() => readAnswer({ status: 502, text: '<html>Bad Gateway</html>' })).toThrow(/^HTTP 502: <html>/);
});
