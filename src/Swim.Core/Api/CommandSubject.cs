using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>Which workflow or schedule a command is about.</summary>
internal static class CommandSubject
{
    /// <summary>Default for a command about none.</summary>
    public static WorkflowId IdOf(Command command) => Of(command).Id;

    public static string NamespaceOf(Command command) => Of(command).Namespace;

    public static int BucketOf(Command command) => SystemHandler.Serves(command)
        ? Buckets.System
        : Buckets.BucketOf(command is AdmitCommand admit ? LimitedNamespaces.PlaceOf(admit.Namespace) : IdOf(command).Place);

    private static (string Namespace, WorkflowId Id) Of(Command command) => command switch
    {
        SubmitCommand submit => (submit.Namespace, submit.Id),
        GetCommand get => (get.Namespace, get.Id),
        CancelCommand cancel => (cancel.Namespace, cancel.Id),
        SignalCommand signal => (signal.Namespace, signal.Id),
        ScheduleCommand schedule => (schedule.Namespace, schedule.Id),
        OperateCommand operation => (operation.Namespace, operation.Id),
        HistoryCommand history => (history.Namespace, history.Id),
        ExplainCommand explain => (explain.Namespace, explain.Id),
        LogsCommand logs => (logs.Namespace, logs.Id),
        _ => ("", default),
    };
}
