import { readFileSync } from 'node:fs';
import { startTestServer } from '@lic/server/testing';
import { context, SpanStatusCode, trace } from '@opentelemetry/api';
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base';
import { expect, onTestFinished, test } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

test("the manual's example makes a span for each call, between the request's and the operation's", {
  tags: 'slow',
}, async () => {
  expect(read('../../../../docs/reference/javascript-client.md')).toContain(read('opentelemetry.ts'));
  const { contextManager } = await import('./opentelemetry.ts');
  const exporter = new InMemorySpanExporter();
  const provider = new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
  trace.setGlobalTracerProvider(provider);
  context.setGlobalContextManager(contextManager.enable());
  onTestFinished(() => {
    trace.disable();
    context.disable();
  });
  await using server = await startTestServer({ features: [{ name: 'compare' }] });
  const client = server.client();
  const tracer = trace.getTracer('service');
  const request = (label: string): Promise<void> =>
    tracer.startActiveSpan(`request ${label}`, async (span) => {
      await client.withLicense('compare', () => tracer.startSpan(`work ${label}`).end(), { label, wait: 60_000 });
      span.end();
    });
  await Promise.all([request('a'), request('b')]);
  await expect(client.checkout('merge')).rejects.toThrow('merge');
  await provider.forceFlush();

  const spans = exporter.getFinishedSpans();
  const parentOf = (child: (typeof spans)[number] | undefined) =>
    spans.find((span) => span.spanContext().spanId === child?.parentSpanContext?.spanId);
  expect(spans).toHaveLength(7);
  for (const label of ['a', 'b']) {
    const call = parentOf(spans.find(({ name }) => name === `work ${label}`));
    expect([call?.name, parentOf(call)?.name]).toEqual(['lic withLicense', `request ${label}`]);
    expect(call?.attributes).toEqual({
      'lic.features': ['compare'],
      'lic.label': label,
      'lic.waited_ms': expect.any(Number),
    });
  }
  expect(spans.at(-1)).toMatchObject({
    name: 'lic checkout',
    status: { code: SpanStatusCode.ERROR },
    attributes: { 'error.type': 'UNKNOWN_FEATURE' },
  });
});
