using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Kernel;

/// <summary>The type tag that starts an encoded command. Never reuse a number.</summary>
internal enum CommandType : byte
{
    Submit = 1,
    Get = 2,
    Cancel = 3,
    List = 4,
    RemoveMember = 5,
    Explain = 6,
    RaiseLevel = 7,
    Logs = 8,
    GetChanges = 9,
    Signal = 10,
    Operate = 11,
    History = 12,
    Schedule = 13,
    Namespaces = 14,
    Admit = 15,
    WithPrincipal = 16,
    RevokeToken = 17,
    Find = 18,
    Input = 19,
    Overview = 20,
    Elect = 21,
    Backup = 22,
    ResumeCluster = 23,
    CancelKey = 24,
    ReadJournal = 25,
    RunStatus = 26,
    ListSteps = 27,
    DiscardSignal = 28,
    PoolPauses = 29,
    CancelOverlap = 30,
    CheckSender = 31,
    CheckKeyCancelled = 45,
}

/// <summary>The type tag that starts an encoded reply. Never reuse a number.</summary>
internal enum ReplyType : byte
{
    Submitted = 1,
    View = 2,
    CancelAccepted = 3,
    Refused = 4,
    Listed = 5,
    MemberRemoved = 6,
    Explained = 7,
    LevelAccepted = 8,
    Logs = 9,
    ViewChanges = 10,
    ViewWithFacts = 11,
    Operated = 12,
    History = 13,
    Schedule = 14,
    Namespaces = 15,
    ViewWithNames = 16,
    TokenRevoked = 17,
    Found = 18,
    Input = 19,
    Overview = 20,
    VotesCounted = 21,
    BackupPage = 22,
    ClusterResumed = 23,
    NamespaceUse = 24,
    JournalPage = 25,
    RunStatus = 26,
    StepPage = 27,
    PoolPauses = 28,
}

/// <summary>
/// The registry of all commands and replies. It maps each of them to its type tag and encoding, and each command to the component that
/// serves it on an owner. Every new API call needs an entry for its command and for its reply.
/// </summary>
internal static class CommandTable
{
    private static readonly List<(Type CommandClass, CommandHandler<BucketCommand> Serve)> Servers = [];

    static CommandTable()
    {
        // The first four entries have no handler here. Two are other encodings of the commands below, and `ListHandler` serves the lists.
        Commands.Add(CommandType.WithPrincipal, ForwardCodec.WithPrincipal);
        Commands.Add(CommandType.GetChanges, ViewCodec.GetChanges);
        Commands.Add(CommandType.List, ListCodec.List);
        Commands.Add(CommandType.Overview, OverviewCodec.Command);
        Add(CommandType.Submit, SubmitCommand.Form,
            static (api, caller, command) => api.KeyRenewer.Serve(caller, command, api.Submissions));
        Add(CommandType.Get, ViewCodec.Get, static (api, caller, command) => api.Gets.Serve(caller, command));
        Add(CommandType.Logs, LogsCommand.Form, static (api, _, command) => api.Finder.ServeRead(command, LogViews.Of));
        Add(CommandType.History, HistoryCommand.Form, static (api, _, command) => api.Finder.ServeRead(command, HistoryPages.Of));
        Add(CommandType.Input, InputCommand.Form, static (api, _, command) => api.Finder.ServeRead(command, InputViews.Of));
        Add(CommandType.ReadJournal, ReadJournalCommand.Form,
            static (api, _, command) => api.Finder.ServeRead(command, JournalViews.PageOf));
        Add(CommandType.RunStatus, RunStatusCommand.Form, static (api, _, command) =>
            (command.FollowsChain ? api.Finder.RedirectAlongChain(command) : null) ?? api.Finder.ServeRead(command, JournalViews.StatusOf));
        Add(CommandType.ListSteps, ListStepsCommand.Form, static (api, _, command) => api.Finder.ServeRead(command, JournalViews.StepsOf));
        Add(CommandType.Find, FindCommand.Form, static (api, _, command) => api.Finder.FindByKey(command));
        Add(CommandType.Explain, ExplainCommand.Form, static (api, _, command) => api.Explain(command));
        Add(CommandType.Cancel, CancelCommand.Form, static (api, caller, command) => api.Changes.Cancel(caller, command));
        Add(CommandType.CancelOverlap, CancelOverlapCommand.Form,
            static (api, caller, command) => api.Changes.CancelOverlap(caller, command));
        Add(CommandType.CancelKey, CancelKeyCommand.Form, static (api, caller, command) => api.JobKeys.Cancel(caller, command));
        Add(CommandType.CheckKeyCancelled, CheckKeyCancelledCommand.Form, static (api, _, command) => api.JobKeys.Check(command));
        Add(CommandType.Signal, SignalCommand.Form, static (api, caller, command) => api.Signals.Serve(caller, command));
        Add(CommandType.DiscardSignal, DiscardSignalCommand.Form, static (api, caller, command) => api.Changes.Discard(caller, command));
        Add(CommandType.Operate, OperationCodec.Form, static (api, caller, command) => api.Changes.Operate(caller, command));
        Add(CommandType.Schedule, ScheduleCommand.Form, static (api, caller, command) => api.ScheduleServer.Serve(caller, command));
        Add(CommandType.Admit, AdmitCommand.Form, static (api, _, command) => api.NamespaceLimiter.Admit(command));
        Add(CommandType.CheckSender, CheckSenderCommand.Form,
            static (api, _, command) => api.Finder.ServeRead(command, SubmissionServer.CheckSender));
        Add(CommandType.Namespaces, NamespacesCommand.Form, static (api, caller, command) => api.System.Serve(caller, command));
        Add(CommandType.PoolPauses, PoolPausesCommand.Form, static (api, caller, command) => api.System.Serve(caller, command));
        Add(CommandType.RemoveMember, RemoveMemberCommand.Form, static (api, caller, command) => api.System.Serve(caller, command));
        Add(CommandType.RaiseLevel, RaiseLevelCommand.Form, static (api, caller, command) => api.System.Serve(caller, command));
        Add(CommandType.RevokeToken, RevokeTokenCommand.Form, static (api, caller, command) => api.System.Serve(caller, command));
        Add(CommandType.Elect, ElectCommand.Form, static (api, _, command) => api.System.Serve(command));
        Add(CommandType.ResumeCluster, ResumeClusterCommand.Form, static (api, caller, _) => api.System.Resume(caller));
        Add(CommandType.Backup, BackupCommand.Form, static (api, caller, command) => api.Backups.Serve(caller, command));

        Replies.Add(ReplyType.Submitted, Submitted.Form);

        // A value is written by the first form that applies to it, so the envelopes around a view must precede the plain views.
        Replies.Add(ReplyType.ViewWithNames, ForwardCodec.ViewWithNames);
        Replies.Add(ReplyType.ViewWithFacts, ForwardCodec.ViewWithFacts);
        Replies.Add(ReplyType.ViewChanges, ViewCodec.Changes);
        Replies.Add(ReplyType.View, ViewCodec.Whole);
        Replies.Add(ReplyType.Refused, RefusalCodec.Form);
        Replies.Add(ReplyType.Listed, ListCodec.Page);
        Replies.Add(ReplyType.Overview, OverviewCodec.Reply);
        Replies.Add(ReplyType.Logs, TaskViewCodec.Logs);
        Replies.Add(ReplyType.History, HistoryShown.Form);
        Replies.Add(ReplyType.Input, InputShown.Form);
        Replies.Add(ReplyType.JournalPage, JournalPage.Form);
        Replies.Add(ReplyType.RunStatus, RunStatus.Form);
        Replies.Add(ReplyType.StepPage, StepPage.Form);
        Replies.Add(ReplyType.Found, Found.Form);
        Replies.Add(ReplyType.Explained, Explained.Form);
        Replies.Add(ReplyType.CancelAccepted, CancelAccepted.Form);
        Replies.Add(ReplyType.Operated, Operated.Form);
        Replies.Add(ReplyType.Schedule, ScheduleShown.Form);
        Replies.Add(ReplyType.NamespaceUse, NamespaceUse.Form);
        Replies.Add(ReplyType.Namespaces, NamespacesShown.Form);
        Replies.Add(ReplyType.PoolPauses, PoolPausesShown.Form);
        Replies.Add(ReplyType.MemberRemoved, MemberRemoved.Form);
        Replies.Add(ReplyType.LevelAccepted, LevelAccepted.Form);
        Replies.Add(ReplyType.TokenRevoked, TokenRevoked.Form);
        Replies.Add(ReplyType.VotesCounted, VotesCounted.Form);
        Replies.Add(ReplyType.ClusterResumed, ClusterResumed.Form);
        Replies.Add(ReplyType.BackupPage, BackupPage.Form);
    }

    private delegate Reply? CommandHandler<in T>(CommandComponents api, CommandOrigin caller, T command);

    public static WireTable<CommandType, Command> Commands { get; } = new();

    public static WireTable<ReplyType, Reply> Replies { get; } = new();

    /// <summary>Returns the reply, or null if the component sends it later.</summary>
    public static Reply? Serve(CommandComponents api, CommandOrigin caller, BucketCommand command)
    {
        foreach (var (type, serve) in Servers)
        {
            if (type.IsInstanceOfType(command)) return serve(api, caller, command);
        }

        throw new InvariantException("every command is served");
    }

    private static void Add<T>(CommandType type, WireForm<T> form, CommandHandler<T> serve)
        where T : BucketCommand
    {
        Commands.Add(type, form);
        Servers.Add((typeof(T), (api, caller, command) => serve(api, caller, (T)command)));
    }
}
