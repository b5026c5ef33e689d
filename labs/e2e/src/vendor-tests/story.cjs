const assert = require('node:assert/strict');

const next = (grant, event) => new Promise((resolve) => grant.on(event, resolve));

/** What a vendor's test does with the installed packages, under any runner. Timers are faked, and `advance` moves the faked time, ms. */
module.exports = async function story({ startTestServer, createClient, advance }) {
  const server = await startTestServer({ features: [{ name: 'compare', count: 2 }, { name: 'merge' }] });
  const client = createClient({ ...server.clientOptions, servers: server.tlsServers });
  try {
    const [compare, merge] = await Promise.all([client.checkout('compare'), client.checkout('merge')]);
    advance(86_400_000);
    assert.equal(compare.holds, true);

    await server.deny('compare');
    await assert.rejects(client.checkout('compare'), { code: 'EXCLUDED' });

    await Promise.all([next(compare, 'reconnecting'), server.kill()]);
    await Promise.all([next(compare, 'resumed'), server.restart()]);

    await Promise.all([next(compare, 'ended'), server.revoke('compare')]);
    assert.equal(compare.ended.code, 'revoked');
    await Promise.all([next(merge, 'ended'), server.expire('merge')]);
    assert.equal(merge.ended.code, 'expired');
  } finally {
    await client.close();
    await server.stop();
  }
};
