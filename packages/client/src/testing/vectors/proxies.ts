import { parseProxyUrl } from '@lic/sockets/internal/proxy-url';
import { siteProxy } from '../../node/activation/site-proxy.ts';

const [proxy, other] = ['http://proxy.example.net:3128', 'http://ann:p%40ss@other.example.net:8080/'];
const service = 'https://keys.example.com/v';
const exempting = (list: string, url = service) => ({ environment: { HTTPS_PROXY: proxy, NO_PROXY: list }, url });

const lists = [
  ['', '*', 'a.example, *', ',,', '.'],
  ['keys.example.com', 'KEYS.Example.com', 'example.com', '.example.com', '*.example.com', '.keys.example.com'],
  ['ample.com', 'keys.example', 'a.keys.example.com', 'localhost,example.com', 'localhost example.com'],
  [' localhost , example.com ', 'example.com:443', 'example.com:8443', '10.0.0.0/8'],
].flat();

const gate = 'gate.example.test:8080';
const credentials = [
  ['WERK\\tilda:harbor', 'WERK%5Ctilda:harbor', 'omar:100%sure', 'lena:no#9', 'ivo:r@ven22', 'ann@example.net:pw'],
  ['ann:a:b', 'ann:a/b', 'ann:a?b', 'ann:a\\b', 'ann:a b', 'ann:a+b', 'ann:[a]', 'ann:a://b', 'ann:@', 'ann:12/34'],
  ['ann:%', 'ann:%4', 'ann:%4g', 'ann:%%41', 'ann:%2541', 'ann:%2f%2F', 'ann:%ff', 'ann:a%0Ab', 'ann:a%00b'],
  ['jörg:grüße€', 'j%C3%B6rg:🔑', 'ann:"\'<>^`{|}$&;=,', 'ann:', 'ann', ':pw', ':', ''],
  ['ann:a\nb', 'ann:a\tb', 'ann:a\r\nVia: b', 'ann:a\x1bb', 'ann:a\x7fb'],
].flat();

const values = [
  credentials.map((written) => `http://${written}@${gate}`),
  [`ann:pw@${gate}`, `ann:a://b@${gate}`, `HTTP://${gate}`, `Http://ann:pw@${gate}/`, ` http://${gate}\r\n`, ' '],
  ['http://gate.example.test', 'gate', 'http://gate:', 'http://gate_1:65535', 'http://192.0.2.7:80'],
  ['http://[2001:db8::7]:8080', 'http://ann:p@ss@[2001:db8::7]', '[2001:db8::7]:8080'],
  [`https://${gate}`, `HTTPS://ann:pw@${gate}`, `socks5h://ann:pw@${gate}`],
  [
    'http://',
    'http://:8080',
    'http://ann:pw@',
    'http://ann:pw',
    'http://gate:0',
    'http://gate:65536',
    'http://gate:-1',
  ],
  ['http://2001:db8::7', 'http://[2001:db8::7', 'http://[gate]:8080', 'http://ga te:8080', 'http://gate\n:8080'],
  [`http://${gate}/wpad.pac`, `http://${gate}?a`, `http://${gate}#a`],
].flat();

const cases = [
  ...[
    {},
    { HTTPS_PROXY: proxy },
    { https_proxy: other, HTTPS_PROXY: proxy },
    { HTTPS_PROXY: 'proxy.example.net:3128' },
    { HTTP_PROXY: proxy, http_proxy: proxy, ALL_PROXY: proxy },
    ...['', 'socks5://proxy.example.net:1080', 'https://proxy.example.net', 'http://proxy.example.net:port'].flatMap(
      (unusable) => [{ HTTPS_PROXY: unusable }, { https_proxy: unusable, HTTPS_PROXY: proxy }],
    ),
    { HTTPS_PROXY: proxy, no_proxy: 'example.com' },
    { HTTPS_PROXY: proxy, no_proxy: 'example.org', NO_PROXY: '*' },
    { HTTPS_PROXY: proxy, no_proxy: '', NO_PROXY: '*' },
  ].map((environment) => ({ environment, url: service })),
  ...lists.map((list) => exempting(list)),
  ...['example.com', 'example.com:443', 'example.com:8443'].map((list) =>
    exempting(list, 'https://keys.example.com:8443'),
  ),
  ...['192.0.2.1', '192.0.2.11'].map((list) => exempting(list, 'https://192.0.2.1')),
  ...['2001:db8::1', '[2001:db8::1]', '[2001:db8::1]:443', '::1'].map((list) =>
    exempting(list, 'https://[2001:db8::1]'),
  ),
  ...['https://localhost', 'http://127.0.0.2:8080', 'https://[::1]'].map((url) => exempting('', url)),
  ...values.map((value) => ({ environment: { https_proxy: value }, url: service })),
  ...[
    { https_proxy: `https://${gate}`, HTTPS_PROXY: 'http://gate:0' },
    { https_proxy: proxy, HTTPS_PROXY: `https://${gate}` },
    { https_proxy: `https://${gate}`, no_proxy: 'example.com' },
  ].map((environment) => ({ environment, url: service })),
  { environment: { https_proxy: `https://${gate}` }, url: 'https://localhost' },
];

function viaOf(url: string): object | null {
  const parsed = parseProxyUrl(url);
  return 'problem' in parsed ? null : { ...parsed, credentials: parsed.credentials ?? null };
}

export const proxyCases = cases.map(({ environment, url }) => {
  const { found, ignored } = siteProxy(new URL(url), environment);
  return { environment, url, proxy: found?.url ?? null, via: found ? viaOf(found.url) : null, ignored };
});
