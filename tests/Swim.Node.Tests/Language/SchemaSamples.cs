using System.Text;
using System.Text.Json.Nodes;
using Swim.Node.Documents;

namespace Swim.Node.Tests.Language;

/// <summary>Small valid documents that together have every field of the language, and random changes to them.</summary>
internal static class SchemaSamples
{
    private const string Inner = "[{ id: x, tool: 'a:b' }]";

    private static readonly string[] OfWorkflow =
    [
        "name: n, output: 1, timeout: 1h, max_concurrency: 2, consistency: any, on_winner_change: rerun, retention: 30d",
        "error_handling: { max_retries: 1, backoff_ms: 5, circuit_breaker: false }, priority: low, preemptible: true, fairness: k",
        "defaults: { timeout_ms: 5s, rate: 5/s, concurrency: db, capabilities: gpu }, placement: { locality: zone }",
        "on_failure: [{ id: y, tool: 'a:b' }], finally: [{ id: z, tool: 'a:b' }], labels: { team/a: b, size: 2 }",
    ];

    private static readonly string[] OfTask =
    [
        "tool: 'mcp/a:b/c', retry: { max_attempts: 2, backoff_ms: 1s, max_backoff_ms: 5000 }, at_most_once: true, strict_fencing: true",
        "tool: 'a:b', concurrency: [{ key: k, max: 2, on_limit: cancel_running }], rate: { key: 7, max: 9 per min, on_limit: queue }",
        "tool: 'a:b', placement: { affinity: k, strategy: least_busy, prefer: [ssd], fallback: reject, wait_ms: 5 }",
        "tool: 'büro:b', fairness: { key: k, weight: 2 }, until: true, every: PT5M, max_rounds: 3, when: 1 < 2, compensate: null",
        "tool: 'a:b', depends_on: [u], run_if: { at_least: 1 } }, { id: u, tool: 'a:b'",
        "tool: 'a:b', dependsOn: [u], runIf: None-Failed }, { id: u, tool: 'a:b'",
        "tool: 'shell:exec', output: json, arguments: { argv: [a, 1], env: { A: b }, stdin: a, cwd: a }",
        "tool: 'http:post', arguments: { url: 'https://a.example', headers: $INPUT, body: 1 }",
        "tool: 'builtin:delay', arguments: { ms: 5 }, replicas: 3, complete: majority",
        "tool: 'builtin:sum', arguments: { values: [1] }, foreach: $INPUT, complete: { tolerate: 5% }, aggregate: 1, fallback: 2",
        "tool: 'builtin:fail', arguments: { message: m, retryable: false }, matrix: { os: [a], v: $INPUT, exclude: [{ os: a }] }",
        "tool: 'a:b', retry: { max_attempts: 2, policy: linear, jitter: 20%, non_retryable: [A] }, placement: { strategy: learned }",
        "tool: 'a:b', circuit_breaker: { category: c, failures: 2, successes: 1, reset: 5s }, concurrency: { max: 9, adaptive: true }",
        "tool: 'a:b', foreach: [1], rollback: each, compensate: { tool: 'a:c', arguments: { k: $UNDO.key }, if_unknown: run }",
        "tool: 'flow:fail', arguments: { message: m, code: C }",
        "wait_for: { event: e, timeout: 1d }", "wait_for: { delay: '00:05:00' }", "wait_for: { time: '2027-01-01 07:00Z' }",
        $"tasks: {Inner}, complete: {{ at_least: 1 }}, max_concurrency: 2, timeout: 1m, output: 1",
        $"run: {{ tasks: {Inner} }}, input: 1, timeout: 1m",
    ];

    public static readonly JsonNode[] All =
    [
        .. OfWorkflow.Select(static fields => Parse($"{{ tasks: {Inner}, {fields} }}")!),
        .. OfTask.Select(static fields => Parse($"tasks: [{{ id: t, {fields} }}]")!),
        Parse($"stages: [{{ id: s, tasks: {Inner}, parallelism: limited, max_concurrency: 2, on_partial_failure: collect }}]")!,
    ];

    private static readonly KeyValuePair<string, JsonNode?>[] Fields = [.. All.SelectMany(ObjectsIn).SelectMany(static one => one)];

    private static readonly JsonArray Values = Parse("""
        [null, true, 0, 1, -1, 1.5, 100, 101, 1000, 1001, 100000, 100001, 604800001, "", "5", two words, 5s, $INPUT, json, first, full,
          majority, "True", "false", "shell:run", [], [1], [a], [null], [{}], {}, { a: 1 }]
        """)!.AsArray();

    public static JsonNode? Parse(string yaml) => YamlDocumentReader.Read(Encoding.UTF8.GetBytes(yaml)).Root?.ToJsonNode();

    public static IEnumerable<JsonObject> ObjectsIn(JsonNode? value) => value switch
    {
        JsonObject members => members.SelectMany(static member => ObjectsIn(member.Value)).Prepend(members),
        JsonArray items => items.SelectMany(ObjectsIn),
        _ => [],
    };

    /// <summary>A sample with one field removed, added or given another value.</summary>
    public static JsonNode Mutation(int seed)
    {
        var random = new Random(seed);
        var document = Pick(All).DeepClone();
        var (owner, name) = Pick([.. ObjectsIn(document).SelectMany(static one => one.Select(field => (one, field.Key)))]);
        var (kind, other) = (random.Next(10), Pick(Fields));
        if (kind == 0) owner.Remove(name);
        else if (kind < 4) owner[other.Key] = other.Value?.DeepClone();
        else owner[name] = (kind == 4 ? other.Value : Pick([.. Values]))?.DeepClone();
        return document;

        T Pick<T>(T[] all) => all[random.Next(all.Length)];
    }
}
