using Swim.Client.Jobs;
using Swim.V1;

namespace Swim.Client;

/// <content>Contains the calls that pause and resume pools. Applications make them through <see cref="ISwimJobs"/>.</content>
public sealed partial class SwimClient
{
    internal Task<PoolChangeResponse> PausePoolAsync(PausePoolRequest request, CancellationToken cancel)
    {
        Transactions.Reject("pause a pool or handler");
        return _caller.CallAsync(
            (invoker, call) => new Workers.WorkersClient(invoker).PausePoolAsync(request, call), TimeSpan.Zero, cancel);
    }

    internal Task<PoolChangeResponse> ResumePoolAsync(ResumePoolRequest request, CancellationToken cancel)
    {
        Transactions.Reject("resume a pool or handler");
        return _caller.CallAsync(
            (invoker, call) => new Workers.WorkersClient(invoker).ResumePoolAsync(request, call), TimeSpan.Zero, cancel);
    }

    internal Task<ListPausedPoolsResponse> ListPausedPoolsAsync(ListPausedPoolsRequest request, CancellationToken cancel) =>
        _caller.CallAsync(
            (invoker, call) => new Workers.WorkersClient(invoker).ListPausedPoolsAsync(request, call), TimeSpan.Zero, cancel);
}
