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
internal static class HttpHandlers
{
    /// <summary>Returns the handler for a route that doesn't specify one.</summary>
    public static Func<HttpExchange, Task> DefaultFor(HttpOperation operation) =>
        operation.TakesDocument ? WithDocumentAsync : operation.Method == HttpMethods.Get ? IgnoringBodyAsync : RejectingBodyAsync;

    public static async Task RejectingBodyAsync(HttpExchange exchange)
    {
        exchange.ReadFields();
        await RequestBody.ThrowUnlessEmptyAsync(exchange.Http.Request).ConfigureAwait(false);
        await exchange.RespondAsync().ConfigureAwait(false);
    }

    public static async Task SubmitAsync(HttpExchange exchange)
    {
        var (http, fields) = (exchange.Http, exchange.ReadFields());
        if (IdempotencyKey.Of(http.Request.Headers) is { } key) fields.Set("idempotency_key", key);
        await RequestBody.ReadAsync(http.Request, fields).ConfigureAwait(false);
        await RespondWithLocationAsync(exchange, "/v1/workflows", ((SubmitWorkflowRequest)exchange.Request).Namespace)
            .ConfigureAwait(false);
    }

    public static async Task EnqueueAsync(HttpExchange exchange)
    {
        var (http, fields) = (exchange.Http, exchange.ReadFields());
        if (IdempotencyKey.Of(http.Request.Headers) is { } key) fields.Set("key", key);
        await JobBody.ReadAsync(http.Request, fields).ConfigureAwait(false);
        await RespondWithLocationAsync(exchange, "/v1/jobs", ((EnqueueJobRequest)exchange.Request).Namespace).ConfigureAwait(false);
    }

    public static async Task EnqueueBatchAsync(HttpExchange exchange)
    {
        var (http, batch) = (exchange.Http, (EnqueueJobsRequest)exchange.Request);
        if (http.Request.Query.Count > 0) throw ApiErrors.Invalid("This path accepts no query. Put the fields into each job.");
        await JobBody.ReadBatchAsync(http.Request, batch, NamespaceRouting.NamespaceOf(http)).ConfigureAwait(false);
        await exchange.RespondAsync().ConfigureAwait(false);
    }

    private static async Task RespondWithLocationAsync(HttpExchange exchange, string route, string namespaceName)
    {
        var http = exchange.Http;
        var response = (SubmitWorkflowResponse)await exchange.CallAsync().ConfigureAwait(false);
        var query = namespaceName.Length == 0 ? "" : "?namespace=" + Uri.EscapeDataString(namespaceName);
        http.Response.StatusCode = response.Existing ? StatusCodes.Status200OK : StatusCodes.Status201Created;
        http.Response.Headers.Location = $"{HttpRoute.BaseOf(http.Request, route)}/v1/workflows/{response.WorkflowId}{query}";
        await ProtoJson.WriteAsync(http, response).ConfigureAwait(false);
    }

    public static async Task BatchAsync(HttpExchange exchange)
    {
        var (http, batch) = (exchange.Http, (SubmitWorkflowsRequest)exchange.Request);
        if (http.Request.Query.Count > 0) throw ApiErrors.Invalid("This path accepts no query. Put the fields into each entry's request.");
        await RequestBody.ReadBatchAsync(http.Request, batch).ConfigureAwait(false);
        if (NamespaceRouting.NamespaceOf(http) is { } namespaceName) ApplyNamespace(namespaceName, batch);
        await exchange.RespondAsync().ConfigureAwait(false);
    }

    /// <summary>Applies the namespace that the HTTP request selected, such as by its host name, to every entry of a batch.</summary>
    private static void ApplyNamespace(string namespaceName, SubmitWorkflowsRequest batch)
    {
        foreach (var request in batch.Entries.Select(static entry => entry.Request).OfType<SubmitWorkflowRequest>())
        {
            if (request.Namespace.Length > 0 && request.Namespace != namespaceName)
                throw ApiErrors.Invalid("namespace is given twice, with different values.");
            request.Namespace = namespaceName;
        }
    }

    public static async Task SignalAsync(HttpExchange exchange)
    {
        await RequestBody.ReadJsonAsync(exchange.Http.Request, exchange.ReadFields(), "payload_json").ConfigureAwait(false);
        await exchange.RespondAsync().ConfigureAwait(false);
    }

    public static Task WatchAsync(HttpExchange exchange)
    {
        exchange.ReadFields(exchange.Http.Request.Headers[HttpWatchHandler.LastEventId] is [{ Length: > 0 } id] ? id : null);
        return HttpWatchHandler.WriteAsync(exchange.Http, exchange.Target, (WatchWorkflowRequest)exchange.Request);
    }

    private static Task IgnoringBodyAsync(HttpExchange exchange)
    {
        exchange.ReadFields();
        return exchange.RespondAsync();
    }

    private static async Task WithDocumentAsync(HttpExchange exchange)
    {
        await RequestBody.ReadAsync(exchange.Http.Request, exchange.ReadFields()).ConfigureAwait(false);
        await exchange.RespondAsync().ConfigureAwait(false);
    }
}
