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
];

export const proxyCases = cases.map(({ environment, url }) => ({
  environment,
  url,
  proxy: siteProxy(new URL(url), environment)?.url ?? null,
}));
