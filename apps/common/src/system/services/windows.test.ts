import { expect, it } from 'vitest';
import { isInside } from './windows/layout.ts';
import { parseState } from './windows/service-host.ts';
import { windowsServices } from './windows.ts';

const services = windowsServices('C:\\ProgramData');

it.each([
  ['C:\\ProgramData\\lic\\config.yaml', 'lic'],
  ['c:/programdata/LIC/Config.yaml', 'lic'],
  ['C:\\ProgramData\\lic\\globex\\config.yaml', 'lic-globex'],
  ['C:\\ProgramData\\lic\\database\\config.yaml', 'lic-database'],
  ['C:\\ProgramData\\lic\\Data\\config.yaml', undefined],
  ['C:\\ProgramData\\lic\\logs\\config.yaml', undefined],
  ['C:\\ProgramData\\lic\\lic.yaml', undefined],
  ['C:\\ProgramData\\config.yaml', undefined],
  ['D:\\ProgramData\\lic\\config.yaml', undefined],
])('the service of %s is %s', (config, name) => {
  expect(services.standardService(config)?.name).toBe(name);
});

it('tells paths in a directory from those beside it', () => {
  const paths = ['c:\\LIC\\data', 'C:\\lic\\..data', 'C:\\lic2', 'C:\\', 'D:\\lic\\data', '\\\\nas\\lic'];
  expect(paths.filter((path) => isInside('C:\\lic', path))).toEqual(paths.slice(0, 2));
});

it('knows its own service by the program, wherever that is', () => {
  const own = '"D:\\Apps\\lic 2\\lic-service-host.exe" run lic "C:\\ProgramData\\lic\\config.yaml"\nNT SERVICE\\lic\n';
  expect(parseState('absent\n')).toBe('absent');
  expect(parseState(`starting\n${own}`)).toBe('running');
  expect(parseState(`stopped\n${own}`)).toBe('stopped');
  expect(parseState('running\n"C:\\ProgramData\\lic\\lic-service.exe"\nNT AUTHORITY\\LocalService\n')).toBe('foreign');
});

it('prints the command that opens the firewall', () => {
  expect(services.firewallAdvice([])).toBeUndefined();
  expect(services.firewallAdvice([7411, 7412])).toMatch(
    /: netsh advfirewall firewall add rule name=lic dir=in action=allow protocol=TCP localport="7411,7412"$/,
  );
});
