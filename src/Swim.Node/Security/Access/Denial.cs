using System.Globalization;
using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Node.Calls;
using Swim.Node.Http;

namespace Swim.Node.Security.Access;

/// <summary>
/// The reason why a node rejects a call, such as a missing token or an exceeded rate limit. It can be thrown as an API error, or
/// written directly as a gRPC or HTTP response.
/// </summary>
internal sealed record Denial(StatusCode Status, string Code, string Message)
{
    // Error: PERMISSION_DENIED (authorization). The token, or the user of `MapSwim`, lacks a role, action, namespace or grant.
    // Remedy: Use a token or account with the required permission.
    public const string ForbiddenCode = "PERMISSION_DENIED";

    // Error: TLS_REQUIRED (authentication). The request wasn't encrypted. Over HTTP, the status is 403.
    // Remedy: Connect with TLS and a token.
    public static readonly Denial TlsRequired = new(StatusCode.Unauthenticated, "TLS_REQUIRED",
        "This node takes only TLS. For the swim command on the node's machine, set SWIM_DATA to its data directory, or SWIM_KEYS_FILE to "
        + "its keys file. Other callers need a token from 'swim token user', in SWIM_TOKEN or 'swim login', and HTTP callers also the "
        + "root of 'swim ca'. Another node needs the same keys, or --join. An application's single instance requires TLS by default: to "
        + "open it to this machine, set its Swim:Node:GrpcPort.");

    // Error: TOKEN_REQUIRED (authentication). The request has no token.
    // Remedy: Create one with `swim token user`, and set `SWIM_TOKEN` or send `Authorization: Bearer TOKEN`.
    public static readonly Denial TokenRequired = new(StatusCode.Unauthenticated, "TOKEN_REQUIRED",
        "This needs a token in the header 'authorization: Bearer TOKEN'. 'swim token user' on a node makes one.");

    // Error: NODE_REMOVED (authorization). The calling node was removed from the cluster.
    // Remedy: See [If a removed node returns](docs/operations/recovery.md#if-a-removed-node-returns).
    public static readonly Denial Removed = new(StatusCode.PermissionDenied, "NODE_REMOVED", "The caller was removed from the cluster.");

    // Error: AUDIT_FAILED (unavailable). The node can't write its audit log, so it rejects changes.
    // Remedy: Fix the cause shown in the node's log.
    public static readonly Denial AuditFailed = new(StatusCode.Unavailable, "AUDIT_FAILED",
        "This node cannot write its audit trail, so it accepts no changes. Its log says why. Use another node.");

    public TimeSpan RetryAfter { get; init; }

    public static Denial Unauthenticated(string code, string message) => new(StatusCode.Unauthenticated, code, message);

    public static Denial Forbidden(string message) => new(StatusCode.PermissionDenied, ForbiddenCode, message);

    public RpcException ToException() =>
        ApiErrors.Of(Status, Code, Message, Status is StatusCode.Unavailable or StatusCode.ResourceExhausted, RetryAfter);

    /// <summary>
    /// Writes the denial in the caller's protocol, because a gRPC client treats any HTTP error status as a broken server.
    /// </summary>
    public Task WriteAsync(HttpContext context)
    {
        if (context.Request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) != true) return WriteHttpAsync(context);
        var headers = context.Response.Headers;
        headers.ContentType = "application/grpc";
        headers.GrpcMessage = string.Concat(Encoding.UTF8.GetBytes(Message).Select(Escaped));
        headers.GrpcStatus = ((int)Status).ToString(CultureInfo.InvariantCulture);
        foreach (var entry in ToException().Trailers)
            headers[entry.Key] = entry.IsBinary ? Convert.ToBase64String(entry.ValueBytes) : entry.Value;
        return Task.CompletedTask;
    }

    // Percent-encodes only the bytes that gRPC requires, because some clients don't decode other escapes.
    private static string Escaped(byte value) => value is < 0x20 or > 0x7E or (byte)'%' ? $"%{value:X2}" : $"{(char)value}";

    // A plaintext request gets 403 instead of 401. Status 401 asks for a token, which must never be sent in plaintext.
    private Task WriteHttpAsync(HttpContext context)
    {
        var problem = this == TlsRequired ? Problem.Of(StatusCodes.Status403Forbidden, Code, Message) : Problem.Of(ToException());
        if (problem.Status == StatusCodes.Status401Unauthorized) context.Response.Headers.WWWAuthenticate = "Bearer";
        (context.Response.Headers.XContentTypeOptions, context.Response.Headers.CacheControl) = ("nosniff", "no-store");
        if (!context.Request.Headers.Accept.ToString().StartsWith("text/html", StringComparison.Ordinal)) return problem.WriteAsync(context);

        // A person has opened the address in a browser.
        context.Response.StatusCode = problem.Status;
        return ProtoJson.WriteAsync(context, "text/plain; charset=utf-8", $"{Message}\n");
    }
}
