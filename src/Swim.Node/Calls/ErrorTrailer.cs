using System.Globalization;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Swim.Node.Calls;

/// <summary>
/// Middleware that adds the <see cref="V1.Error"/> trailer to gRPC calls that failed before or outside a service method, such as for an
/// oversized message or an unknown method. It is middleware because gRPC interceptors never see these failures.
/// </summary>
internal static partial class ErrorTrailer
{
    public static async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        await next(context).ConfigureAwait(false);
        if (context.GetEndpoint() is null && context.Request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) == true)
            RejectUnknownService(context.Response);
        if (context.Response.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) == true)
            AddTrailerIfMissing(context.Response);
    }

    private static void RejectUnknownService(HttpResponse response)
    {
        response.StatusCode = StatusCodes.Status200OK;
        response.ContentType = "application/grpc";
        response.Headers["grpc-status"] = ((int)StatusCode.Unimplemented).ToString(CultureInfo.InvariantCulture);
        response.Headers["grpc-message"] = "Service is unimplemented.";
    }

    private static void AddTrailerIfMissing(HttpResponse response)
    {
        // A response without a message carries its status in the headers. The collection is read-only if everything has already been sent,
        // as after a deadline.
        var headers = response.HasStarted ? response.HttpContext.Features.Get<IHttpResponseTrailersFeature>()?.Trailers : response.Headers;
        if (headers is not { IsReadOnly: false } || headers.ContainsKey(ApiErrors.Trailer)) return;
        if (!int.TryParse(headers["grpc-status"], out var number) || number == (int)StatusCode.OK) return;
        var status = (StatusCode)number;
        var error = new V1.Error
        {
            Code = WordStart().Replace(status.ToString(), "_").ToUpperInvariant(),
            Message = Uri.UnescapeDataString(headers["grpc-message"].ToString()),
            Retryable = status is StatusCode.Unavailable or StatusCode.Aborted,
        };
        headers[ApiErrors.Trailer] = Convert.ToBase64String(error.ToByteArray());
    }

    [GeneratedRegex("(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordStart();
}
