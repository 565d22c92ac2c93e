using Microsoft.AspNetCore.Http;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Api;

/// <summary>
/// The handlers that serve API methods over HTTP. They differ in how they turn the body and the headers into the request message.
/// <see cref="ApiMethods"/> assigns a handler to each route.
/// </summary>
internal static class HttpAnswers
{
    /// <summary>Returns the handler for a route that doesn't specify one.</summary>
    public static Func<HttpExchange, Task> UsualFor(HttpOperation operation) =>
        operation.TakesDocument ? WithDocumentAsync : operation.Method == HttpMethods.Get ? IgnoringBodyAsync : RefusingBodyAsync;

    public static Task RefusingBodyAsync(HttpExchange exchange)
    {
        exchange.ReadFields();
        RequestBody.RefuseAny(exchange.Http.Request);
        return exchange.AnswerAsync();
    }

    public static async Task SubmitAsync(HttpExchange exchange)
    {
        var (http, fields) = (exchange.Http, exchange.ReadFields());
        if (IdempotencyKey.Of(http.Request.Headers) is { } key) fields.Set("idempotency_key", key);
        await RequestBody.ReadAsync(http.Request, fields).ConfigureAwait(false);
        var answer = (SubmitWorkflowResponse)await exchange.CallAsync().ConfigureAwait(false);
        var space = ((SubmitWorkflowRequest)exchange.Request).Namespace;
        var query = space.Length == 0 ? "" : "?namespace=" + Uri.EscapeDataString(space);
        http.Response.StatusCode = answer.Existing ? StatusCodes.Status200OK : StatusCodes.Status201Created;
        http.Response.Headers.Location = $"{HttpRoute.BaseOf(http.Request, "/v1/workflows")}/v1/workflows/{answer.WorkflowId}{query}";
        await ProtoJson.WriteAsync(http, answer).ConfigureAwait(false);
    }

    public static async Task BatchAsync(HttpExchange exchange)
    {
        var (http, batch) = (exchange.Http, (SubmitWorkflowsRequest)exchange.Request);
        if (http.Request.Query.Count > 0) throw ApiErrors.Invalid("This path accepts no query. Put the fields into each entry's request.");
        await RequestBody.ReadMessageAsync(http.Request, batch).ConfigureAwait(false);
        if (NamespaceRouting.FoundIn(http) is { } space) PutInto(space, batch);
        await exchange.AnswerAsync().ConfigureAwait(false);
    }

    /// <summary>Applies the namespace that the HTTP request selected, such as by its host name, to every entry of a batch.</summary>
    private static void PutInto(string space, SubmitWorkflowsRequest batch)
    {
        foreach (var request in batch.Entries.Select(static entry => entry.Request).OfType<SubmitWorkflowRequest>())
        {
            if (request.Namespace.Length > 0 && request.Namespace != space)
                throw ApiErrors.Invalid("namespace is given twice, with different values.");
            request.Namespace = space;
        }
    }

    public static async Task SignalAsync(HttpExchange exchange)
    {
        await RequestBody.ReadJsonAsync(exchange.Http.Request, exchange.ReadFields(), "payload_json").ConfigureAwait(false);
        await exchange.AnswerAsync().ConfigureAwait(false);
    }

    public static async Task WatchAsync(HttpExchange exchange)
    {
        exchange.ReadFields(exchange.Http.Request.Headers[WatchAnswer.LastEventId] is [{ Length: > 0 } id] ? id : null);
        var node = await exchange.NodeAsync().ConfigureAwait(false);
        await WatchAnswer.WriteAsync(exchange.Http, node, (WatchWorkflowRequest)exchange.Request).ConfigureAwait(false);
    }

    private static Task IgnoringBodyAsync(HttpExchange exchange)
    {
        exchange.ReadFields();
        return exchange.AnswerAsync();
    }

    private static async Task WithDocumentAsync(HttpExchange exchange)
    {
        await RequestBody.ReadAsync(exchange.Http.Request, exchange.ReadFields()).ConfigureAwait(false);
        await exchange.AnswerAsync().ConfigureAwait(false);
    }
}
