using System.Reflection;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Grpc;
using Swim.Node.Http;
using Swim.Node.Serving;

namespace Swim.Node.Api;

/// <summary>
/// Describes a gRPC service from the proto files, and creates the class that implements it. The descriptor is built on demand, because
/// building the first one takes about 200 ms, and only JSON and gRPC reflection need it.
/// </summary>
internal sealed record ApiService(string Name, Func<ServiceDescriptor> Describe, Func<IApiNode, object> Create);

/// <summary>
/// Describes one API method: its gRPC service, who may call it, and its HTTP route if it has one. Each instance is a row of
/// <see cref="ApiMethods"/>. HTTP requests and in-process calls use this class to invoke the same service method that gRPC clients call.
/// </summary>
internal sealed class ApiMethod(ApiService service, string name, Role role, HttpOperation? http = null)
{
    private MethodInfo? _method;
    private PropertyInfo? _resultProperty;
    private MessageParser? _parser;
    private readonly ActionGrants _action;

    /// <summary>Describes a method that a single action allows, as well as each role that includes the action.</summary>
    public ApiMethod(ApiService service, string name, ActionGrants action, HttpOperation http)
        : this(service, name, Grants.RoleOf(action), http) => _action = action;

    public MethodDescriptor Descriptor => field ??= service.Describe().FindMethodByName(name);

    /// <summary>The path at which gRPC serves the method.</summary>
    public string Path => $"/swim.v1.{service.Name}/{name}";

    /// <summary>True if the method responds to a single request with a stream.</summary>
    public bool IsWatch { get; init; }

    public Audience Audience { get; init; } = Audience.Users;

    /// <summary>The handler for HTTP requests, or null to use the default from <c>HttpHandlers.DefaultFor</c>.</summary>
    public Func<HttpExchange, Task>? HttpHandler { get; init; }

    public MethodRule Rule => field ??= new(name, Audience, role) { IsWatch = IsWatch, Action = _action };

    /// <summary>Creates the method's HTTP route. Returns null if the method is available only over gRPC.</summary>
    public HttpRoute? RouteOf(Func<HttpContext, IApiTarget> targetOf)
    {
        if (http is null) return null;
        var operation = http with { Describe = () => Descriptor };
        var handler = HttpHandler ?? HttpHandlers.DefaultFor(operation);
        return new HttpRoute(operation, Rule, context => handler(new HttpExchange(context, operation, this, targetOf(context))));
    }

    /// <summary>Parses a request of the message type that the method takes.</summary>
    public IMessage ParseRequest(IApiNode node, byte[] bytes)
    {
        _parser ??= (MessageParser)MethodOf(service.Create(node)).GetParameters()[0].ParameterType.GetProperty("Parser")!.GetValue(null)!;
        return _parser.ParseFrom(bytes);
    }

    /// <summary>
    /// Calls the service method that gRPC clients call. The method is found by the same name that its access rule has, so a route can never
    /// run under the role of another method.
    /// </summary>
    public async Task<IMessage> CallAsync(IApiNode node, IMessage request, ServerCallContext context)
    {
        var call = Invoke(node, [request, context]);
        await call.ConfigureAwait(false);
        _resultProperty ??= _method!.ReturnType.GetProperty(nameof(Task<>.Result))!;
        var response = (IMessage)_resultProperty.GetValue(call)!;
        return ResponseMasker.Applies(context)
            ? await new ResponseMasker(node, context).MaskAsync(request, response).ConfigureAwait(false)
            : response;
    }

    /// <summary>Calls a service method that streams its response.</summary>
    public Task StreamAsync<T>(IApiNode node, IMessage request, IServerStreamWriter<T> responses, ServerCallContext context)
    {
        if (ResponseMasker.Applies(context)) responses = new ResponseMasker(node, context).Wrap(request, responses);
        return Invoke(node, [request, responses, context]);
    }

    private Task Invoke(IApiNode node, object[] arguments)
    {
        var target = service.Create(node);
        return (Task)MethodOf(target).Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
    }

    private MethodInfo MethodOf(object target) => _method ??= target.GetType().GetMethod(name)!;
}
