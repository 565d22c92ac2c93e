using Grpc.Core;
using Swim.Node.Http;

namespace Swim.Node.Web;

/// <summary>
/// The result of an API call that the dashboard made: either a value or a problem. It lets a page show its other parts if the call for one
/// part fails.
/// </summary>
internal sealed record ApiResult<T>(T? Value, Problem? Problem)
    where T : class
{
    /// <summary>The error message, or an empty string if the call succeeded.</summary>
    public string ErrorMessage => Problem?.Error.Message ?? "";
}

/// <summary>Converts gRPC calls to results, so that a failed call doesn't throw.</summary>
internal static class ApiResult
{
    public static Task<ApiResult<T>> CaptureAsync<T>(AsyncUnaryCall<T> call)
        where T : class => CaptureAsync(call.ResponseAsync);

    public static async Task<ApiResult<T>> CaptureAsync<T>(Task<T> call)
        where T : class
    {
        try
        {
            return new(await call.ConfigureAwait(false), null);
        }
        catch (RpcException failure)
        {
            return new(null, Problem.Of(failure));
        }
    }
}
