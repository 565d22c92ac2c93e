using Grpc.Core;
using Swim.Node.Http;

namespace Swim.Node.Web;

/// <summary>
/// The result of an API call that the dashboard made: either a value or a problem. It lets a page show its other parts if the call for one
/// part fails.
/// </summary>
internal sealed record Answer<T>(T? Value, Problem? Problem)
    where T : class
{
    /// <summary>The error message, or an empty string if the call succeeded.</summary>
    public string Why => Problem?.Error.Message ?? "";
}

/// <summary>Converts gRPC calls to results, so that a failed call doesn't throw.</summary>
internal static class Answer
{
    public static Task<Answer<T>> OfAsync<T>(AsyncUnaryCall<T> call)
        where T : class => OfAsync(call.ResponseAsync);

    public static async Task<Answer<T>> OfAsync<T>(Task<T> call)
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
