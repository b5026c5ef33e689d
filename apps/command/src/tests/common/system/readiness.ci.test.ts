import { writeFile } from 'node:fs/promises';
import { spawnSync } from '@lic/support/children';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { describe, expect, it } from 'vitest';
import { serverDirectory } from '../../../testing/server-directory.ts';

const hasTools = spawnSync('which', ['python3', 'systemd-notify', 'logger']).status === 0;

/**
 * Starts a service, and reads its message as a busy systemd does: late, and only then does it look for the sender.
 */
const busySystemd = `
import os, socket, struct, subprocess, sys, time
path, *command = sys.argv[1:]
listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
listener.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
listener.bind(path)
listener.settimeout(40)
service = subprocess.Popen(command, env={**os.environ, 'NOTIFY_SOCKET': path})
try:
    message, [(_, _, credentials)], _, _ = listener.recvmsg(4096, socket.CMSG_SPACE(12))
    time.sleep(0.5)
    is_alive = os.path.exists('/proc/%d/exe' % struct.unpack('3i', credentials)[0])
    print('verdict:', 'ready' if is_alive and b'READY=1' in message.splitlines() else 'dropped', flush=True)
finally:
    listener.close()
    service.terminate()
    sys.exit(service.wait())`;

describe.skipIf(!hasTools)('readiness (needs python3, systemd-notify and logger)', () => {
  it.each([
    ['239 (239-82.el8)', '--no-block'],
    ['252 (252-46.el9)', ''],
  ])('reaches a busy systemd %s', { timeout: 60_000 }, async (version, option) => {
    const { directory } = await serverDirectory();
    // Without `exec`, so that root's systemd-notify can't pass for the service.
    const imitation = `#!/bin/sh
      if [ "$1" = --version ]; then echo 'systemd ${version}'; else PATH=\${PATH#*:} systemd-notify ${option} "$@"; fi
      exit`;
    await writeFile(directory.at('systemd-notify'), imitation, { mode: 0o755 });
    const service = ['env', `PATH=${directory.path}:${process.env['PATH']}`, ...licCommand, 'serve', '-c'];
    await using systemd = new RunningProcess(
      'python3',
      ...['-c', busySystemd, directory.at('notify'), ...service, directory.at('lic.json')],
    );
    expect(await systemd.line('verdict')).toBe('verdict: ready');
    expect(await systemd.ended()).toBe(0);
    expect(systemd.lines.join('\n')).not.toContain('systemd may not know');
  });
});

it('leaves retrying a failed start to the Windows service host', { timeout: 60_000 }, async () => {
  const { directory } = await serverDirectory();
  const onFullDisk = ['-c', 'ulimit -f 0; LIC_SERVICE_HOST=1 exec "$@"', 'sh'];
  const serve = [...licCommand, 'serve', '-c', directory.at('lic.json'), '--json'];
  await using server = new RunningProcess('sh', ...onFullDisk, ...serve);
  expect(await server.line('EFBIG')).not.toContain('retrying');
  expect(await server.ended()).toBe(1);
  expect(server.lines.join('\n')).toMatch(/^\{"ok":false,.*"message":".*EFBIG/m);
});
