using Hangfire.Common;
using Hangfire.States;
using Hangfire.Storage;

namespace Swim.Hangfire.Storage;

/// <summary>Provides a job's state filters without their elections, for applying a state that they have already elected.</summary>
internal sealed class ApplyFilterProvider(IJobFilterProvider all) : IJobFilterProvider
{
    public IEnumerable<JobFilter> GetFilters(Job job) => all.GetFilters(job).Where(static filter => filter.Instance is IApplyStateFilter)
        .Select(static filter => new JobFilter(new ApplyOnly((IApplyStateFilter)filter.Instance), filter.Scope, filter.Order));

    private sealed class ApplyOnly(IApplyStateFilter filter) : IApplyStateFilter
    {
        public void OnStateApplied(ApplyStateContext context, IWriteOnlyTransaction transaction) =>
            filter.OnStateApplied(context, transaction);

        public void OnStateUnapplied(ApplyStateContext context, IWriteOnlyTransaction transaction) =>
            filter.OnStateUnapplied(context, transaction);
    }
}
