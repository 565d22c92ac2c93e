using Swim.Core.Contract;

namespace Swim.Node.Grpc;

/// <summary>Converts the state of a workflow's rollback, which compensates the effects of its tasks, to the API's messages.</summary>
internal static class RollbackMapping
{
    /// <summary>Converts the counts and the list of effects. <c>Owed</c> counts the compensations that are still pending.</summary>
    public static V1.Rollback? ToProto(RollbackView? view) => view is null ? null : new()
    {
        Undone = view.Undone,
        Owed = view.Owed,
        Failed = view.Failed,
        Unknown = view.Unknown,
        Effects = { view.Effects.Select(ToProto) },
    };

    /// <summary>
    /// Converts the core's reply to a rollback request: the affected tasks, and how durably the request is stored (<c>Acked</c>).
    /// </summary>
    public static V1.RollbackWorkflowResponse ToProto(Operated reply) =>
        new() { Tasks = { reply.Tasks }, TaskCount = reply.Count, Acked = ProtoMapping.ToProto(reply.Acked) };

    // `Standing` is the status of the effect's compensation, and `Undo` is the child workflow that runs the compensation.
    private static V1.Effect ToProto(EffectView effect) => new()
    {
        Task = effect.Task,
        Key = $"{effect.Key:x16}",
        State = (V1.EffectState)effect.Standing,
        UndoId = effect.Undo == default ? "" : effect.Undo.ToString(),
        Error = effect.Code.Length == 0 ? null : new V1.Error { Code = effect.Code, Message = effect.Message },
    };
}
