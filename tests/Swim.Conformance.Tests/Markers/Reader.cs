using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Calls;

namespace Swim.Conformance.Tests.Markers;

/// <summary>Collects everything that a user with only the role <c>read</c> can see.</summary>
internal sealed partial class Reader(MarkerCluster cluster) : IDisposable
{
    private const int PagesMax = 600;

    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(static bytes => bytes, static bytes => bytes);

    private readonly HttpClient _http = cluster.CreateHttpClient("read");
    private readonly ConcurrentDictionary<string, bool> _answered = new();
    private readonly HashSet<string> _finished = [];

    public static IEnumerable<ApiMethod> Methods => ApiMethods.All.Where(static method =>
        method is { Rule.Role: Role.Read, Audience: Audience.Users or Audience.UsersAndNodes });

    /// <summary>The text of each page and response, with a description that starts with its kind.</summary>
    public ConcurrentQueue<(string Place, string Text)> Seen { get; } = new();

    /// <summary>The methods that have only returned errors.</summary>
    public IEnumerable<string> Unanswered => Methods.Select(static method => method.Rule.Name).Except(_answered.Keys);

    public async Task ReadEverythingAsync(string schedule, string key)
    {
        // A finished run no longer changes, so it is read only once.
        var runs = (await cluster.Client.ListAsync(new() { Children = true, PageSize = 1_000 })).Workflows
            .Where(run => run.FinishedUnixMs == 0 || _finished.Add(run.WorkflowId)).ToList();
        List<Dictionary<string, object>> subjects = [new() { ["details"] = true, ["children"] = true, ["name"] = schedule, ["key"] = key }];
        subjects.Add(new() { ["details"] = true, ["children"] = true, ["node_id"] = $"{cluster.Nodes[0].Parts.Self}" });
        foreach (var id in runs.Select(static run => run.WorkflowId))
        {
            subjects.Add(new() { ["workflow_id"] = id });
            foreach (var task in (await cluster.Client.GetAsync(id)).Tasks)
            {
                subjects.AddRange(Enumerable.Range(1, Math.Clamp(task.Attempt, 1, 2)).Select(attempt =>
                    new Dictionary<string, object> { ["workflow_id"] = id, ["task_id"] = task.Id, ["attempt"] = attempt }));
            }
        }

        using var channel = GrpcChannel.ForAddress($"https://127.0.0.1:{cluster.Nodes[0].GrpcPort}", new() { HttpClient = _http });
        var calls = Methods.SelectMany(method => subjects.Select(subject => RequestOf(method, subject)).OfType<IMessage>().Distinct()
            .Select(request => (Method: method, Request: request)));
        await Parallel.ForEachAsync(calls, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (call, _) =>
        {
            await CallAsync(channel, call.Method, call.Request);
            await GetRouteAsync(call.Method, call.Request);
        });
        await ReadPagesAsync([.. runs.Select(static run => $"run={run.WorkflowId}")]);
        foreach (var node in cluster.Nodes) await GetAsync("metrics", $"https://127.0.0.1:{node.HttpPort}/metrics");
        foreach (var directory in cluster.DataDirectories)
            Seen.Enqueue(("audit", await File.ReadAllTextAsync(Path.Combine(directory, "audit.jsonl"))));
        Seen.Enqueue(("logs", cluster.Logs));
    }

    public void Dispose() => _http.Dispose();

    // Sets the fields that the method has. A method about one workflow is called only for workflows.
    private static IMessage? RequestOf(ApiMethod method, Dictionary<string, object> subject)
    {
        var type = method.Descriptor.InputType;
        if (type.FindFieldByName("workflow_id") is not null != subject.ContainsKey("workflow_id")) return null;
        var request = type.Parser.ParseFrom([]);
        foreach (var (name, value) in subject) type.FindFieldByName(name)?.Accessor.SetValue(request, value);
        return request;
    }

    [GeneratedRegex("href=\"[^\"?]*(\\?[^\"#]*)")]
    private static partial Regex Link();

    // The watch of an open run doesn't end, so only its first event is read.
    private static async Task<string> ReadAsync(HttpContent content)
    {
        if (content.Headers.ContentType?.MediaType != "text/event-stream") return await content.ReadAsStringAsync();
        using var events = new StreamReader(await content.ReadAsStreamAsync());
        while (await events.ReadLineAsync() is { } line)
        {
            if (line.StartsWith("data:", StringComparison.Ordinal)) return line;
        }

        return "";
    }

    // A unary call has the same frames as a stream with one message, and a watch starts with a snapshot.
    private async Task CallAsync(GrpcChannel channel, ApiMethod method, IMessage request)
    {
        var place = $"gRPC {method.Rule.Name} {request}";
        var service = method.Descriptor.Service.FullName;
        var raw = new Method<byte[], byte[]>(MethodType.ServerStreaming, service, method.Rule.Name, Bytes, Bytes);
        using var call = channel.CreateCallInvoker().AsyncServerStreamingCall(raw, null, default, request.ToByteArray());
        try
        {
            if (!await call.ResponseStream.MoveNext().WaitAsync(MarkerCluster.Timeout)) return;
            Seen.Enqueue((place, Encoding.UTF8.GetString(call.ResponseStream.Current)));
            _answered[method.Rule.Name] = true;
            if (!method.IsWatch) await call.ResponseStream.MoveNext();
        }
        catch (RpcException failure)
        {
            Assert.True(failure.StatusCode != StatusCode.ResourceExhausted, $"{place}: {failure.Message}");
            Seen.Enqueue((place, failure.Message));
        }
    }

    private async Task GetRouteAsync(ApiMethod method, IMessage request)
    {
        if (method.RouteOf(static _ => throw new InvalidOperationException()) is not { Method: "GET" } route) return;
        var (path, query) = (route.Pattern, new List<string>());
        foreach (var field in request.Descriptor.Fields.InFieldNumberOrder())
        {
            var value = field.Accessor.GetValue(request) switch { string text => text, true => "true", int n and > 0 => $"{n}", _ => "" };
            if (value.Length == 0) continue;
            if (path.Contains($"{{{field.Name}}}", StringComparison.Ordinal)) path = path.Replace($"{{{field.Name}}}", value);
            else query.Add($"{field.Name}={Uri.EscapeDataString(value)}");
        }

        await GetAsync("HTTP", $"https://127.0.0.1:{cluster.Nodes[1].HttpPort}{path}?{string.Join('&', query)}");
    }

    // Follows the links breadth first. Filters can be combined endlessly, so of the lists, only the first ones are read.
    private async Task ReadPagesAsync(List<string> runs)
    {
        string[] first =
            ["?", "?view=handlers", "?view=schedules", "?view=workers", "?view=cluster", .. runs.Select(static run => $"?{run}")];
        var known = new HashSet<string>(first);
        for (var (level, depth) = (first, 0); level.Length > 0; depth++)
        {
            var links = new ConcurrentBag<string>();
            await Parallel.ForEachAsync(level, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (address, _) =>
            {
                var page = await GetAsync("page", $"https://127.0.0.1:{cluster.Nodes[2].HttpPort}/{address}");
                foreach (var link in Link().Matches(page).Select(static link => link.Groups[1].Value)) links.Add(link);
            });
            level = [.. links.Where(link => link.Contains("run=") ? runs.Exists(link.Contains) : depth == 0).Where(known.Add)];
            Assert.True(known.Count <= PagesMax, $"There are {known.Count} pages:\n{string.Join('\n', known)}");
        }
    }

    private async Task<string> GetAsync(string kind, string url)
    {
        using var response = await _http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead);
        Assert.True(response.StatusCode is not (HttpStatusCode.TooManyRequests or HttpStatusCode.InternalServerError), url);
        var text = WebUtility.HtmlDecode(await ReadAsync(response.Content).WaitAsync(MarkerCluster.Timeout));
        Seen.Enqueue(($"{kind} {url}", text));
        return text;
    }
}
