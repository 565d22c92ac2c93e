using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Swim.Node.Http;
using Swim.Node.Serving;

namespace Swim.Node.Api;

/// <summary>One HTTP request to a method of the API: gathers the request message, and hands it to the service.</summary>
internal sealed class HttpExchange(HttpContext http, HttpOperation operation, ApiMethod method, Task<IApiNode> parts)
{
    // A path can't carry the names "." and "..", and some proxies decode %2F. This segment defers to the query, if that has the field.
    private const string Placeholder = "-";

    public HttpContext Http => http;

    public IMessage Request { get; } = method.Descriptor.InputType.Parser.ParseFrom(ByteString.Empty);

    /// <summary>Fills <see cref="Request"/> from path and query. A <paramref name="resumeToken"/> overrides that of the query.</summary>
    public RequestFields ReadFields(string? resumeToken = null)
    {
        const string ResumeToken = "resume_token";
        var fields = new RequestFields(Request);
        if (resumeToken is not null) fields.SetText(ResumeToken, [resumeToken]);
        if (NamespaceRouting.FoundIn(http) is { } space && Request.Descriptor.FindFieldByName("namespace") is not null)
            fields.Set("namespace", space);
        foreach (var name in http.Request.RouteValues.Keys)
        {
            // An application that serves these routes below its own may have further parameters.
            if (PathSegments.ValueOf(http.Request, operation.Pattern, name) is not { } value) continue;
            if (value != Placeholder || http.Request.Query[name] is not [{ Length: > 0 }]) fields.SetText(name, [value]);
        }

        foreach (var (name, values) in http.Request.Query)
        {
            if (resumeToken is null || name is not (ResumeToken or "resumeToken")) fields.SetText(name, values);
        }

        return fields;
    }

    /// <summary>A node that is still starting answers when it has.</summary>
    public Task<IApiNode> NodeAsync() => parts.WaitAsync(http.RequestAborted);

    /// <summary>The service's answer to <see cref="Request"/>.</summary>
    public async Task<IMessage> CallAsync()
    {
        var node = await NodeAsync().ConfigureAwait(false);
        return await method.CallAsync(node, Request, new HttpCall(http, http.RequestAborted)).ConfigureAwait(false);
    }

    /// <summary>Sends that answer.</summary>
    public async Task AnswerAsync() => await ProtoJson.WriteAsync(http, await CallAsync().ConfigureAwait(false)).ConfigureAwait(false);
}
