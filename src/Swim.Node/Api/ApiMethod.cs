using System.Reflection;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Serving;

namespace Swim.Node.Api;

/// <summary>A service of the protos, and what implements it.</summary>
internal sealed record ApiService(ServiceDescriptor Descriptor, Func<IApiNode, object> Create);

/// <summary>One row of <see cref="ApiMethods"/>: a method of a service, who may call it, and its route if HTTP has it too.</summary>
internal sealed class ApiMethod(ApiService service, string name, Role role, HttpOperation? http = null)
{
    private MethodInfo? _method;
    private PropertyInfo? _result;

    public MethodDescriptor Descriptor { get; } = service.Descriptor.FindMethodByName(name);

    public Audience Audience { get; init; } = Audience.Users;

    /// <summary>How a request by HTTP is answered, where not as <see cref="HttpAnswers.UsualFor"/> says.</summary>
    public Func<HttpExchange, Task>? Answer { get; init; }

    public MethodRule Rule =>
        field ??= new(name, Audience, role) { IsWatch = Descriptor is { IsServerStreaming: true, IsClientStreaming: false } };

    /// <summary>Null for a method that only gRPC has.</summary>
    public HttpRoute? RouteOf(Task<IApiNode> node)
    {
        if (http is null) return null;
        var operation = http with { Request = Descriptor.InputType, Response = Descriptor.OutputType };
        var answer = Answer ?? HttpAnswers.UsualFor(operation);
        return new HttpRoute(operation, Rule, context => answer(new HttpExchange(context, operation, this, node)));
    }

    /// <summary>Calls what gRPC clients call. It is found by the name that the rule has, so no route can get another's role.</summary>
    public async Task<IMessage> CallAsync(IApiNode node, IMessage request, ServerCallContext context)
    {
        var call = Invoke(node, [request, context]);
        await call.ConfigureAwait(false);
        _result ??= _method!.ReturnType.GetProperty(nameof(Task<>.Result))!;
        return (IMessage)_result.GetValue(call)!;
    }

    /// <summary>The same for a method that streams its answer.</summary>
    public Task StreamAsync<T>(IApiNode node, IMessage request, IServerStreamWriter<T> answers, ServerCallContext context) =>
        Invoke(node, [request, answers, context]);

    private Task Invoke(IApiNode node, object[] arguments)
    {
        var target = service.Create(node);
        _method ??= target.GetType().GetMethod(name)!;
        return (Task)_method.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
    }
}
