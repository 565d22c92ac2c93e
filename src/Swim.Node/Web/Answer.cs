using Grpc.Core;
using Swim.Node.Http;

namespace Swim.Node.Web;

/// <summary>What a call gave, or why not. One part of a page may be missing, and the others are shown all the same.</summary>
internal sealed record Answer<T>(T? Value, Problem? Problem)
    where T : class
{
    /// <summary>Empty where there is a value.</summary>
    public string Why => Problem?.Error.Message ?? "";
}

/// <summary>Makes answers.</summary>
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
