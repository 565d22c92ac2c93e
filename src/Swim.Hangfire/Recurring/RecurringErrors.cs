using Swim.Hangfire.Jobs;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Recurring;

/// <summary>
/// Stores why a recurring job couldn't create its job, which Hangfire shows as its <c>Error</c>. The schedule's last run isn't enough for
/// that, because a new occurrence may have started before the previous one fails.
/// </summary>
internal sealed class RecurringErrors(ClusterRecords records)
{
    private const int LengthMax = 8_000;

    public string? Find(RecurringPayload owner) =>
        records.Find<Failure>(NameOf(owner.Id)) is { } failure && failure.OwnerCreatedAt == owner.CreatedAt ? failure.Error : null;

    public void Save(RecurringPayload owner, Exception error)
    {
        var text = JobRequests.Shorten(error.ToString(), LengthMax);
        if (Find(owner) != text) records.Save(NameOf(owner.Id), "Error of a recurring Hangfire job", new Failure(text, owner.CreatedAt));
    }

    public void Clear(string id)
    {
        if (records.Find<Failure>(NameOf(id)) is not null) records.Remove(NameOf(id));
    }

    private static string NameOf(string id) => $"hangfire-error.{JobIds.HashOf(id)}";

    // Deleting the schedule through Swim's API leaves the record behind. The creation time keeps a new recurring job from inheriting it.
    private sealed record Failure(string Error, DateTime OwnerCreatedAt);
}
