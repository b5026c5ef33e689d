// The tests are the steps of one story on one cluster, so each needs those before it.

import { productVersion } from '@lic/common/src/system/product-version.ts';
import type { StatusReport } from '@lic/protocol';
import { statusReportSchema } from '@lic/protocol/internal';
import type { RunningProcess } from '@lic/support/lic-process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildMsMax, repository } from '../installed/artifacts.ts';
import { builtImage, whyNoImage } from './image.ts';
import { Cluster, whyNoCluster } from './kubernetes/cluster.ts';
import { block, named } from './page.ts';
import { eventually } from './site.ts';

const missing = whyNoImage ?? whyNoCluster;
const ranks = [1, 2, 3];

let cluster: Cluster;
let holder: RunningProcess;
let grantId: string;

const status = async (): Promise<StatusReport> =>
  statusReportSchema.parse(JSON.parse(await cluster.sh('lic status --json || true')));

const podIds = async (): Promise<string[]> =>
  (await cluster.sh('kubectl get pods lic-1 lic-2 lic-3 -o jsonpath={.items[*].metadata.uid}')).split(' ');

const upgrade = (options: string): Promise<string> =>
  cluster.sh(block('kubernetes-install').replace('values.yaml', `values.yaml ${options}`));

const issue = (order: string): Promise<string> =>
  cluster.sh(`lic issue example --office office ${order} -k vendor/vendor.key`);

/** Asks whether the pod could be evicted, as a drain does. */
const mayEvict = (pod: string): Promise<string> =>
  cluster.sh(`kubectl create --raw '/api/v1/namespaces/default/pods/${pod}/eviction?dryRun=All' -f - \
    <<<'{ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": "${pod}" } }'`);

/** The cordon keeps an empty server from being resynced before the last volume is gone. */
const loseVolumes = (lost: readonly number[]): Promise<string> =>
  cluster.sh(`kubectl cordon node
    kubectl delete ${lost.map((rank) => `pvc/data-lic-${rank} pod/lic-${rank}`).join(' ')}
    kubectl uncordon node`);

async function untilInSync(): Promise<void> {
  await eventually('three ready voters', async () => {
    await cluster.sh('kubectl wait --for condition=Ready pod/lic-1 pod/lic-2 pod/lic-3');
    const servers = ranks.map(() => ({ member: 'voter' }));
    expect(await status()).toMatchObject({ quorum: true, degraded: false, servers });
  });
}

async function expectSeatKept(): Promise<void> {
  await untilInSync();
  await eventually('the client is connected', async () => {
    expect((await status()).grants).toMatchObject([{ id: grantId, state: 'active' }]);
    expect(holder.lines.at(-1)).toContain('resumed');
  });
  expect(holder.lines.join('\n')).not.toMatch(/LOST|ENDED/);
}

const title = `docs/run/kubernetes.md${missing === undefined ? '' : ` (${missing})`}`;

describe.skipIf(missing !== undefined)(title, { timeout: buildMsMax }, () => {
  beforeAll(async () => {
    const image = await builtImage();
    cluster = await Cluster.make();
    await cluster.ready();
    await cluster.sh(`ctr -n k8s.io images import '${image}'
      ctr -n k8s.io images tag docker.io/library/lic:latest registry.example.com/lic:{${productVersion},next}
      kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
      mkdir lic && cp -r '${repository}/packaging' lic`);
  }, 2 * buildMsMax);

  afterAll(() => cluster?.[Symbol.asyncDispose]());

  it('leads from no keys to a triad, which forms before it has load balancers', async () => {
    await cluster.run('kubernetes-identity');
    await cluster.sh(`lic keygen -o vendor && cp vendor/vendor.pub . && mkdir office && cd office
      lic office init --vendor acme
      echo '{ vendor: acme, products: { compare: { features: [{ name: compare, version: "1.0" }] } } }' >catalog.yaml`);
    await issue(`--request lic?.json --product compare=2 --for 1y ${named('--no-bind-hosts')} -o acme.lic`);
    await cluster.run('kubernetes-secret');
    const values = block('kubernetes-values') + named('antiAffinity: { required: false }');
    await cluster.sh(`echo '${values}' >values.yaml`);
    expect(await cluster.run('kubernetes-install')).toContain('LIC_SERVERS=tls://lic1.example.com:7411,');
  });

  it('grants a seat to a client outside the cluster', async () => {
    // The parts of the load balancers' controller and of the site's DNS.
    for (const rank of ranks)
      await cluster.sh(`echo '192.0.2.${rank} lic${rank}.example.com' >>/etc/hosts
        kubectl patch service lic-${rank} --subresource status -p 'status: { loadBalancer: { ingress: [ip: 192.0.2.${rank}] } }'`);
    await eventually('the load balancers', () =>
      cluster.sh("curl -fk --fail-early --max-time 5 'https://lic[1-3].example.com:7412/ready'"),
    );
    expect(await cluster.run('kubernetes-try')).toContain('at work under a seat');
    await cluster.run('profile');
    await eventually('no notices', async () => expect((await status()).notices).toEqual([]));

    // It has to learn the other addresses from this server.
    holder = cluster.start('lic checkout compare --servers tls://lic2.example.com:7411');
    grantId = /grant (\w+)/.exec(await holder.line('Granted'))?.[1] ?? '';
  });

  it("applies a policy to the client's own address", async () => {
    await cluster.sh(`echo '{ policy: 1, features: { compare: { include: [address: 10.201.0.2] } } }' >policy.yaml
      lic policy apply policy.yaml`);
    expect(await cluster.sh('lic run --feature compare -- echo included')).toBe('included\n');
    await cluster.sh("echo 'policy: 1' >policy.yaml && lic policy apply policy.yaml");
  });

  it("keeps the seat when the leader's pod is deleted", async () => {
    await untilInSync();
    await cluster.sh(`kubectl delete pod lic-${(await status()).inControl}`);
    await expectSeatKept();
  });

  it('keeps the seat when the leader is killed, and restarts with the same process id', async () => {
    const pod = `pod/lic-${(await status()).inControl}`;
    await cluster.sh(`container=$(kubectl get ${pod} -o jsonpath={..containerID} | cut -d/ -f3)
      ctr -n k8s.io tasks kill --signal KILL $container
      kubectl wait ${pod} --for jsonpath={.status.containerStatuses[0].restartCount}=1 --timeout 5m`);
    await expectSeatKept();
  });

  it('keeps the seat when a volume is lost before the first upgrade', async () => {
    const volume = () => cluster.sh('kubectl get pvc data-lic-2 -o jsonpath={.spec.volumeName}');
    const before = await volume();
    await cluster.run('kubernetes-empty');
    await expectSeatKept();
    expect(await volume()).not.toBe(before);
  });

  it('loads a new license, and takes it into the Secret', async () => {
    await issue('--add compare=1 -o renewed.lic');
    await cluster.run('renew');
    await cluster.sh(named('lic license get > acme.lic'));
    await cluster.run('kubernetes-secret');
    const renewed = await cluster.sh('cat acme.lic');
    await eventually('the new file in a running pod', async () =>
      expect(await cluster.sh('kubectl exec lic-1 -- cat /etc/lic/license/license.lic')).toBe(renewed),
    );
  });

  it('keeps the seat through a rolling upgrade', async () => {
    const before = await podIds();
    await upgrade('--set image.tag=next');
    expect((await podIds()).filter((id) => before.includes(id))).toEqual([]);
    await expectSeatKept();
    expect((await status()).noticeDetails).not.toContainEqual(expect.objectContaining({ code: 'LICENSE_NOT_LOADED' }));
  });

  it('stops a wrong configuration at one server, and refuses to evict another until the rollback', async () => {
    const before = await podIds();
    await cluster.sh('helm upgrade lic lic/packaging/helm/lic --reuse-values --set config.logLevel=loud');
    await eventually('the reason', async () => expect(await cluster.sh('kubectl logs lic-3')).toContain('loud'));
    await eventually('a refusal', () => expect(mayEvict('lic-1')).rejects.toThrow('disruption budget'));
    await cluster.sh(named('helm rollback lic'));
    await expectSeatKept();
    expect((await podIds()).slice(0, 2)).toEqual(before.slice(0, 2));
    await eventually('a permitted eviction', () => mayEvict('lic-1'));
  });

  it('has no quorum after two volumes are lost, until the third server is recovered', async () => {
    await cluster.sh('lic backup first.gz');
    await loseVolumes([2, 3]);
    await eventually('two empty servers', async () => {
      const empty = { state: expect.stringMatching(/learner|forming/) };
      expect(await status()).toMatchObject({ quorum: false, servers: [{}, empty, empty] });
    });
    await cluster.run('kubernetes-recover');
    await untilInSync();
  });

  it('does not open immediately when all volumes are lost after a rollback to the installation', async () => {
    await cluster.sh('helm rollback lic 1 && kubectl rollout status statefulset/lic --timeout 10m');
    await loseVolumes(ranks);
    await eventually('a denial', () =>
      expect(cluster.sh('lic run --feature compare -- true')).rejects.toThrow('NOT_OPEN_YET'),
    );
  });

  it('restores a backup, with its administrator', async () => {
    await cluster.sh(named('lic restore --check first.gz'));
    await cluster.run('kubernetes-restore');
    await untilInSync();
    expect(await cluster.sh('lic admin list')).toContain('ann');
  });

  it('keeps its data when it is installed again, with node ports', async () => {
    await cluster.sh(`helm uninstall lic --wait --cascade foreground
      echo 'export LIC_SERVERS=tls://10.200.0.1:30030' >>.profile`);
    const servers = ranks.map((rank) => ({ name: `lic${rank}`, host: '10.200.0.1', nodePort: 30_000 + 10 * rank }));
    const service = "--set service.type=NodePort --set-json 'service.loadBalancerSourceRanges=[]'";
    await upgrade(`${service} --set-json 'servers=${JSON.stringify(servers)}'`);
    await untilInSync();
    // Each change of leader restarts the wait that follows the restore, and a busy machine has such changes.
    expect(await cluster.sh('lic run --feature compare --wait 600 -- lic admin list')).toContain('ann');
  });
});
