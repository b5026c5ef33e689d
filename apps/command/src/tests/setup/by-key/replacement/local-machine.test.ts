import { services } from '@lic/common/src/system/services/this-system.ts';
import { LocalMachine } from '@lic/setup/src/by-key/replacement/local-machine.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { compare, InProcessTriad } from '../../../../testing/in-process-triad.ts';

it('gives up on a silent server that it has started, unless it has stopped it since', { tags: 'slow' }, async () => {
  const stopService = vi.spyOn(services, 'stop').mockReturnValue();
  onTestFinished(() => stopService.mockRestore());
  await using site = await InProcessTriad.configured([compare], {}, { isSingle: true });
  const path = site.at(1, 'config.yaml');
  const machine = new LocalMachine({
    task: { url: 'https://vendor.invalid', key: 'KEY', first: path, site: [] },
    vendor: 'acme',
    clockOffsetMs: 0,
    isService: true,
    backup: undefined,
    remember: () => Promise.resolve(),
    start: () => Promise.resolve(),
  });

  await machine.start(path);
  await expect(machine.inspect()).rejects.toThrow('This server is not responding');

  await machine.stopService(path);
  expect(stopService).toHaveBeenCalledWith(path);
  expect((await machine.inspect()).servers).toMatchObject([{ path, isRunning: false }]);

  stopService.mockRestore();
  await expect(machine.stopService(path)).rejects.toThrow('Stop it manually');
});
