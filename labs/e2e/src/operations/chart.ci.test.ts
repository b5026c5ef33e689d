import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { inTool } from '@lic/support/cache';
import { execFileSync } from '@lic/support/children';
import { inRepository } from '@lic/support/repository';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { beforeEach, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { instructions } from '../installed/dockerfile.ts';
import { block, spans } from './page.ts';

const helmPath = inTool('helm', 'bin/helm');
const chart = inRepository('packaging/helm/lic');

beforeEach(({ skip }) => skip(!existsSync(helmPath), "needs conda-forge's kubernetes-helm"));

/** Runs Helm with the values of the page, and with these in their place. */
function helm(args: readonly string[], values: object = {}): string {
  const input = JSON.stringify({ ...parse(block('kubernetes-values')), ...values });
  return execFileSync(helmPath, [...args, chart, '-f', '-'], { input, encoding: 'utf8', stdio: 'pipe' });
}

function render(values: object = {}) {
  const objects = parseAllDocuments(helm(['template', 'acme', '--namespace', 'it'], values)).map((one) => one.toJS());
  const find = (kind: string, name = 'acme') => objects.find((one) => one.kind === kind && one.metadata.name === name);
  const pod = find('StatefulSet').spec.template;
  return { find, pod, config: String(pod.metadata.annotations['lic/config']) };
}

const servers = (fields: (at: number) => object) => ['a', 'b', 'c'].map((name, at) => ({ name, ...fields(at) }));

it('helm lint accepts the chart', () => {
  expect(helm(['lint', '--strict'])).toContain('0 chart(s) failed');
});

it('an installation renders the same as an upgrade, without --new', () => {
  const installed = helm(['template']);
  expect(installed).not.toContain('--new');
  expect(helm(['template', '--is-upgrade'])).toBe(installed);
});

it("the pods run this version's image as its user, on different nodes, and two of them survive a drain", () => {
  const { find, pod } = render();
  const { containers, securityContext, affinity } = pod.spec;
  const selector = { matchLabels: pod.metadata.labels };
  expect(containers[0].image).toBe(`registry.example.com/lic:${productVersion}`);
  expect([`${securityContext.runAsUser}:${securityContext.runAsGroup}`]).toEqual(instructions('USER'));
  expect(affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution).toEqual([
    { topologyKey: 'kubernetes.io/hostname', labelSelector: selector },
  ]);
  expect(find('PodDisruptionBudget').spec).toEqual({ minAvailable: 2, selector });
});

it('a server accepts the configuration', async () => {
  await using directory = await TemporaryDirectory.make();
  const config = { vendorKey: ['/old.pub', '/new.pub'], snapshotEntries: 1_000_000, drift: 0 };
  await writeFile(directory.at('config.yaml'), render({ config }).config);
  expect(await readServerConfig(directory.at('config.yaml'))).toMatchObject(config);
});

it.each([
  ['LoadBalancer', servers((at) => ({ host: `h${at}` })), 'tls://h1:7411 wss://h1:7412 tls://acme-2.it.svc:7411'],
  [
    'NodePort',
    servers((at) => ({ host: 'h', nodePort: 30_000 + 2 * at })),
    'tls://h:30002 wss://h:30003 tls://acme-2.it.svc:7411',
  ],
  ['ClusterIP', servers(() => ({})), 'tls://acme-2.it.svc:7411 wss://acme-2.it.svc:7412'],
])("with %s, the clients' addresses come first", (type, list, addresses) => {
  const loadBalancerSourceRanges = type === 'LoadBalancer' ? ['10.0.0.0/8'] : [];
  const { find, config } = render({ service: { type, loadBalancerSourceRanges }, servers: list });
  expect(parse(config).servers[1]).toEqual({ name: 'b', addresses: addresses.split(' ') });
  expect(find('Service', 'acme-2').spec).toMatchObject({ type, publishNotReadyAddresses: true });
});

it('a load balancer needs its allowed ranges, and the line that the error names opens it', () => {
  const line = 'loadBalancerSourceRanges: [0.0.0.0/0]';
  expect(() => render({ service: {} })).toThrow(line);
  const { find } = render({ service: parse(line) });
  for (const name of ['acme-1', 'acme-2', 'acme-3']) expect(find('Service', name).spec).toMatchObject(parse(line));
});

it('node ports refuse ranges, which Kubernetes would not apply', () => {
  const service = { type: 'NodePort', loadBalancerSourceRanges: ['10.0.0.0/8'] };
  const list = servers((at) => ({ host: 'h', nodePort: 30_000 + 2 * at }));
  expect(() => render({ service, servers: list })).toThrow('Remove the line loadBalancerSourceRanges');
});

it('the optional values reach their objects', () => {
  const passed = {
    imagePullSecrets: [{ name: 'registry' }],
    nodeSelector: { disk: 'ssd' },
    tolerations: [{ operator: 'Exists' }],
    priorityClassName: 'high',
  };
  const { find, pod } = render({
    ...passed,
    secret: 'keys',
    filesSecret: 'files',
    podAnnotations: { team: 'it' },
    podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: null },
    storage: { className: 'fast' },
    service: { annotations: { internal: 'true', address: 'any' }, loadBalancerSourceRanges: ['10.0.0.0/8'] },
    servers: servers((at) => ({ host: `h${at}`, annotations: { address: `10.0.0.${at}` } })),
  });
  const secrets = ['keys', 'keys', 'files'].map((secretName) => ({ secret: { secretName } }));
  expect(pod.spec).toMatchObject({ ...passed, volumes: [{ name: 'config' }, ...secrets] });
  expect(pod.metadata.annotations.team).toBe('it');
  expect(Object.values(pod.spec.securityContext)).not.toContain(7411);
  expect(find('StatefulSet').spec.volumeClaimTemplates[0].spec.storageClassName).toBe('fast');
  expect(find('Service', 'acme-2').metadata.annotations).toEqual({ internal: 'true', address: '10.0.0.1' });
});

const withWebhook = (webhook: object) => ({ config: { alerts: { webhooks: [webhook] } } });

it.each([
  { urlFile: '/etc/lic/files/webhook.url', format: 'slack' },
  { url: 'https://events.example.com', format: 'pagerduty', routingKeyFile: '/etc/lic/files/key' },
  { url: 'https://alerts.example.com', tokenFile: '/etc/lic/files/token' },
])('a webhook without a secret in the values reaches the configuration: %j', (webhook) => {
  expect(parse(render(withWebhook(webhook)).config).alerts.webhooks).toEqual([webhook]);
});

it.each([
  ["'replicas' not allowed", { replicas: 5 }],
  ['/image/repository', { image: {} }],
  ['got 1, want 3', { servers: [{ name: 'a', host: 'a' }] }],
  ['/servers/0/host', { servers: servers((at) => ({ host: `tls://h${at}:7411` })) }],
  ['servers[0].host is required', { servers: servers(() => ({})) }],
  ['two servers have h:7411', { servers: servers(() => ({ host: 'h' })) }],
  ['two servers have a', { servers: servers((at) => ({ name: 'a', host: `h${at}` })) }],
  ['servers[0].nodePort', { service: { type: 'NodePort' } }],
  ['/service/loadBalancerSourceRanges/0', { service: { loadBalancerSourceRanges: [''] } }],
  ['passwordFile: /etc/lic/files/etcd-password', { config: { consensus: { kind: 'etcd', password: 'secret' } } }],
  ['urlFile: /etc/lic/files/webhook.url', withWebhook({ url: 'https://chat.example.com/hooks/abc' })],
  ['webhooks[0].url would be visible', withWebhook({ url: 'https://a:b@alerts.example.com', format: 'alertmanager' })],
  ['config.data is set by the chart', { config: { data: '/tmp' } }],
])('wrong values are refused with: %s', (message, values) => {
  expect(() => render(values)).toThrow(message);
});

it('the README names every value', () => {
  const names = Object.keys(parse(readFileSync(`${chart}/values.yaml`, 'utf8')));
  expect(spans.map((text) => text.split('.')[0])).toEqual(expect.arrayContaining(names));
});
