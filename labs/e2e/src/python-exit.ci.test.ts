import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { needs } from '@lic/support/built-once';
import { inRepository } from '@lic/support/repository';
import { expect, it, onTestFinished } from 'vitest';

/** Each step of the exit reports the seat's state, and waits for a byte of input. */
const product = `
import atexit, os

def save(step, seat, write=os.write, read=os.read):
    write(1, f"{step}: {seat.state}\\n".encode())
    read(0, 1)

# It is registered before the client's handler, so it runs after it.
atexit.register(lambda: save("handler", document.seat))
from lic_client import Client

class Document:
    seat = Client(os.environ["LIC_SERVERS"].split(","), os.environ["LIC_VENDOR_KEY"]).seat("compare")

    def __del__(self, save=save):
        save("finalizer", self.seat)

document = Document()`;

it.skipIf(needs('python3') !== '')('a Python program keeps its seat until its process has ended', async () => {
  // The lease outlasts the test, so only the end of the process can free the seat.
  const features = [{ name: 'compare', version: '1.0', count: 1, leaseSeconds: 3_600 }];
  await using triad = await InProcessTriad.start(features, {}, { tls: true, isSingle: true });
  const addresses = (await triad.status()).servers.flatMap((server) => server.addresses);
  const servers = addresses.filter((address) => address.startsWith('tls:')).join();
  const env = { ...process.env, LIC_SERVERS: servers, LIC_VENDOR_KEY: triad.vendorKey };
  const cwd = inRepository('clients/python');
  const child = spawn('python3', ['-c', product], { cwd, env, stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const steps = [];
  for await (const line of createInterface(child.stdout)) {
    steps.push([line, (await triad.status()).grants.length]);
    child.stdin.write('\n');
  }
  expect(steps).toEqual([
    ['handler: holding', 1],
    ['finalizer: holding', 1],
  ]);
  await triad.until('the seat is free', ({ grants }) => grants.length === 0);
});
