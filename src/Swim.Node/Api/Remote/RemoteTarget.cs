using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Client;
using Swim.Client.Security;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Security.Access;

namespace Swim.Node.Api.Remote;

/// <summary>
/// Forwards the calls of one request to <c>MapSwim</c> to a separate cluster, with the application's token and on behalf of its user.
/// </summary>
internal sealed class RemoteTarget(SwimClient client, HttpContext http, ApplicationUser user, ReservedPools? reserved) : IApiTarget
{
    private readonly UserForwarder _forwarder = new(user, http.Request, reserved);

    /// <summary>Creates the invoker for the calls of a dashboard page.</summary>
    public CallInvoker CreatePageInvoker() => CreateInvoker(RemoteInvoker.PageTimeout, http.RequestAborted);

    public async Task<IMessage> CallAsync(ApiMethod method, IMessage request, HttpCall call)
    {
        var descriptor = method.Descriptor;
        var untyped = new Method<IMessage, IMessage>(
            MethodType.Unary, descriptor.Service.FullName, descriptor.Name, MarshallerOf(descriptor.InputType.Parser),
            MarshallerOf(descriptor.OutputType.Parser));
        using var pending = CreateInvoker(timeout: null, call.CancellationToken).AsyncUnaryCall(untyped, null, default, request);
        return await pending.ResponseAsync.ConfigureAwait(false);
    }

    public async Task WatchAsync(V1.WatchWorkflowRequest request, IServerStreamWriter<V1.WatchWorkflowResponse> responses, HttpCall call)
    {
        try
        {
            using var stream = await client.Caller.OpenOnAnyAsync(
                (invoker, options) => new V1.Workflows.WorkflowsClient(_forwarder.Wrap(invoker)).WatchWorkflow(request, options),
                call.CancellationToken).ConfigureAwait(false);
            while (await stream.NextAsync(call.CancellationToken).ConfigureAwait(false))
                await responses.WriteAsync(stream.Current).ConfigureAwait(false);
        }
        catch (SwimException failure)
        {
            throw Convert(failure);
        }
    }

    private static Marshaller<IMessage> MarshallerOf(MessageParser parser) =>
        new(static message => message.ToByteArray(), parser.ParseFrom);

    private RemoteInvoker CreateInvoker(TimeSpan? timeout, CancellationToken cancel) =>
        new(client, cancel) { CallTimeout = timeout, Forwarder = _forwarder, Convert = Convert };

    private static RpcException Convert(SwimException failure) => failure switch
    {
        // Status 401 would ask the user to log in again, although it is the application that the cluster has rejected.
        { Status: StatusCode.Unauthenticated } => ApiErrors.Of(
            StatusCode.Unavailable, failure.Code, $"The cluster has rejected this application. Check its SWIM_TOKEN. {failure.Message}"),
        _ => RemoteInvoker.ErrorOf(failure),
    };
}
