// npx jest --testRegex 'jest[.]cjs$'

// Before anything is loaded, as with `fakeTimers: { enableGlobally: true }`.
jest.useFakeTimers();

const { createClient } = require('@lic/client');
const { startTestServer } = require('@lic/server/testing');
const story = require('./story.cjs');

test('a test server under Jest', async () => {
  await story({ startTestServer, createClient, advance: (ms) => jest.advanceTimersByTime(ms) });
}, 60_000);
