using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Swim.Core.Primitives;

namespace Swim.Node.Security.Access;

/// <summary>Who a method is for.</summary>
internal enum Audience
{
    Nobody,

    /// <summary>Also in the clear: most probes know no TLS.</summary>
    Probes,

    /// <summary>Everybody who comes by TLS.</summary>
    Visitors,
    Users,
    UsersAndNodes,
    Nodes,
    Workers,
    Joiners,
}

/// <summary>What a method asks of its caller. An HTTP route has the name, and so the rule, of its gRPC method.</summary>
internal sealed record MethodRule(string Name, Audience Audience, Role Role = Role.None)
{
    /// <summary>True if each call is in the audit trail, not only a refused one.</summary>
    public bool IsAudited => Role > Role.Read || Audience is Audience.Workers or Audience.Joiners;

    public bool IsWatch => Name is "WatchWorkflow" or "WatchMembers";

    public static MethodRule Of(Endpoint? endpoint) => Of((endpoint as RouteEndpoint)?.RoutePattern.RawText switch
    {
        null => "Unknown",
        var path when path.Contains("{unimplemented", StringComparison.Ordinal) => "Unknown",
        var path when path.StartsWith("/grpc.health.v1.Health/", StringComparison.Ordinal) => "Health",
        var path when endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is not null => Path.GetFileName(path),
        _ => endpoint.DisplayName ?? "",
    });

    /// <summary>A method that is missing here is refused, and a test says so.</summary>
    public static MethodRule Of(string name) => name switch
    {
        "GetLive" or "GetReady" or "GetStarted" or "Health" => new(name, Audience.Probes),
        "GetPage" or "Login" or "Logout" => new(name, Audience.Visitors),
        "GetWorkflow" or "WatchWorkflow" or "ListWorkflows" or "ListMerges" or "ExplainWorkflow" or "ValidateWorkflow" or "GetLogs"
            or "GetHistory" or "GetMembers" or "WatchMembers" or "GetStatus" or "GetRing" or "GetReach" or "GetRtt"
            or "GetMetrics" or "GetDescription" or "ServerReflectionInfo" or "Unknown" => new(name, Audience.Users, Role.Read),
        "ListKeys" or "ListWorkers" => new(name, Audience.UsersAndNodes, Role.Read),
        "SubmitWorkflow" or "CancelWorkflow" or "SignalWorkflow" or "RetryWorkflow" or "PauseWorkflow" or "ResumeWorkflow" =>
            new(name, Audience.Users, Role.Submit),
        "Drain" or "Leave" or "RemoveMember" or "DeleteWorkflow" => new(name, Audience.Users, Role.Operate),
        "InstallKey" or "UseKey" or "RemoveKey" => new(name, Audience.UsersAndNodes, Role.Admin),
        "GetSchedule" or "ListSchedules" or "ListNamespaces" => new(name, Audience.Users, Role.Read),
        "CreateSchedule" or "PauseSchedule" or "ResumeSchedule" or "DeleteSchedule" or "TriggerSchedule" or "BackfillSchedule" =>
            new(name, Audience.Users, Role.Submit),
        "RevokeToken" or "SetNamespace" => new(name, Audience.Users, Role.Admin),
        "Connect" => new(name, Audience.Workers),
        "FetchKey" => new(name, Audience.Joiners),
        "Exchange" or "PushPull" or "Ping" => new(name, Audience.Nodes),
        _ => new(name, Audience.Nobody),
    };
}
