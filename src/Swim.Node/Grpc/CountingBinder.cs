using Google.Protobuf.Reflection;
using Grpc.Core;
using Swim.Node.Calls;

namespace Swim.Node.Grpc;

/// <summary>
/// Registers a service's methods so that <see cref="EntryLimits"/> checks each request before it is parsed. An interceptor can't do that,
/// because it gets the parsed request. A service selects this class with <see cref="BindServiceMethodAttribute"/>.
/// </summary>
internal sealed class CountingBinder(ServiceBinderBase server, Func<ServiceDescriptor> service) : ServiceBinderBase
{
    public static void Bind(ServiceBinderBase server, V1.Cluster.ClusterBase? service) =>
        V1.Cluster.BindService(new CountingBinder(server, static () => V1.Cluster.Descriptor), service);

    public static void Bind(ServiceBinderBase server, V1.Join.JoinBase? service) =>
        V1.Join.BindService(new CountingBinder(server, static () => V1.Join.Descriptor), service);

    public static void Bind(ServiceBinderBase server, V1.Namespaces.NamespacesBase? service) =>
        V1.Namespaces.BindService(new CountingBinder(server, static () => V1.Namespaces.Descriptor), service);

    public static void Bind(ServiceBinderBase server, V1.Schedules.SchedulesBase? service) =>
        V1.Schedules.BindService(new CountingBinder(server, static () => V1.Schedules.Descriptor), service);

    public static void Bind(ServiceBinderBase server, V1.Workers.WorkersBase? service) =>
        V1.Workers.BindService(new CountingBinder(server, static () => V1.Workers.Descriptor), service);

    public static void Bind(ServiceBinderBase server, V1.Workflows.WorkflowsBase? service) =>
        V1.Workflows.BindService(new CountingBinder(server, static () => V1.Workflows.Descriptor), service);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) => server.AddMethod(Counted(method), handler);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
        server.AddMethod(Counted(method), handler);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
        server.AddMethod(Counted(method), handler);

    private Method<TRequest, TResponse> Counted<TRequest, TResponse>(Method<TRequest, TResponse> method)
    {
        var requests = method.RequestMarshaller;
        var type = () => service().FindMethodByName(method.Name).InputType;
        var counted = Marshallers.Create(requests.ContextualSerializer, request =>
        {
            EntryLimits.Check(request.PayloadAsReadOnlySequence(), type);
            return requests.ContextualDeserializer(request);
        });
        return new(method.Type, method.ServiceName, method.Name, counted, method.ResponseMarshaller);
    }
}
