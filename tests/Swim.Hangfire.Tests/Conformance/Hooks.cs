using Hangfire.Client;
using Hangfire.Common;
using Hangfire.Server;
using Hangfire.States;
using Hangfire.Storage;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>A global filter made of callbacks. It ignores the jobs of other tests, which may still be running.</summary>
internal sealed class Hooks(string tag)
    : IClientFilter, IClientExceptionFilter, IServerFilter, IServerExceptionFilter, IElectStateFilter, IApplyStateFilter
{
    public Action<CreatingContext>? Creating { get; init; }

    public Action<CreatedContext>? Created { get; init; }

    public Action<ClientExceptionContext>? ClientException { get; init; }

    public Action<PerformingContext>? Performing { get; init; }

    public Action<PerformedContext>? Performed { get; init; }

    public Action<ServerExceptionContext>? ServerException { get; init; }

    public Action<ElectStateContext>? Electing { get; init; }

    public Action<ApplyStateContext>? Applied { get; init; }

    public Action<ApplyStateContext>? Unapplied { get; init; }

    public void Install(int order = 0) => GlobalJobFilters.Filters.Add(this, order);

    public void OnCreating(CreatingContext context) => Call(Creating, context, context.Job);

    public void OnCreated(CreatedContext context) => Call(Created, context, context.Job);

    public void OnClientException(ClientExceptionContext filterContext) => Call(ClientException, filterContext, filterContext.Job);

    public void OnPerforming(PerformingContext context) => Call(Performing, context, context.BackgroundJob.Job);

    public void OnPerformed(PerformedContext context) => Call(Performed, context, context.BackgroundJob.Job);

    public void OnServerException(ServerExceptionContext filterContext) =>
        Call(ServerException, filterContext, filterContext.BackgroundJob.Job);

    public void OnStateElection(ElectStateContext context) => Call(Electing, context, context.BackgroundJob.Job);

    public void OnStateApplied(ApplyStateContext context, IWriteOnlyTransaction transaction) =>
        Call(Applied, context, context.BackgroundJob.Job);

    public void OnStateUnapplied(ApplyStateContext context, IWriteOnlyTransaction transaction) =>
        Call(Unapplied, context, context.BackgroundJob.Job);

    private void Call<T>(Action<T>? hook, T context, Job? job)
    {
        if (job?.Args.Contains(tag) == true) hook?.Invoke(context);
    }
}
