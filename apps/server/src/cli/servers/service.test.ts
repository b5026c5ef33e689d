import { expect, it } from 'vitest';
import { installService, uninstallService } from './service.ts';

it.skipIf(process.platform === 'win32')('lic service points to systemctl on Linux', async () => {
  await expect(installService({})).rejects.toThrow(/: sudo systemctl enable --now lic$/);
  await expect(uninstallService({ config: '/etc/lic/globex/config.yaml' })).rejects.toThrow(
    /: sudo systemctl disable --now lic@globex$/,
  );
});
