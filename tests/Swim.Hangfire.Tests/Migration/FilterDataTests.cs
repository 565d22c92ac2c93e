using System.Transactions;
using Hangfire.Server;
using Hangfire.Storage;
using Swim.Hangfire.Storage;
using Swim.Hangfire.Tests.Conformance;

namespace Swim.Hangfire.Tests.Migration;

/// <summary>What filters keep in a real Hangfire storage, and in the hashes of recurring jobs that move between the engines.</summary>
[Collection(nameof(OldStorages))]
public sealed class FilterDataTests(OldStorages storages) : IDisposable
{
    private const string Key = "recurring-job:report";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-fields-");

    private string DataSetting => $"Swim:Node:Data={_data.FullName}";

    public void Dispose() => _data.Delete(recursive: true);

    [Theory, OnPostgreSql, OnRedis, OnSqlite, Trait("Speed", "Long")]
    public async Task Extra_fields_move_to_Swim_and_back(string kind)
    {
        await using var move = new Deployment(storages, kind);
        move.OldRecurring.AddOrUpdate("report", () => Work.Run("report", null), Cron.Never());
        Set(move.Old, Key, "Before");
        move.HoldImport();
        await move.StartAsync(move.Old, static swim => swim.ImportFromHangfire(), DataSetting);
        Set(move.New.Storage, Key, "During");
        move.ReleaseImport();
        await move.UntilLoggedAsync(Deployment.Finished);
        Set(move.New.Storage, Key, "After");
        Assert.Equal(["After", "Before", "During"], FieldsIn(move.New.Storage, Key));
        Assert.Empty(FieldsIn(move.Old, Key));

        await move.StopAsync();
        await move.StartAsync(move.Old, static swim => swim.ReturnToHangfire(), DataSetting);
        await move.UntilLoggedAsync(Deployment.Remaining);
        Set(move.New.Get<SwimStorage>(), Key, "Returning");
        Assert.Equal(["After", "Before", "During", "Returning"], FieldsIn(move.Old, Key));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task An_overdue_occurrence_runs_with_a_filter_that_keeps_a_flag(string kind)
    {
        await using var move = new Deployment(storages, kind);
        move.OldRecurring.AddOrUpdate("report", () => Alone(null), Cron.Yearly(DateTime.UtcNow.AddMonths(6).Month));
        move.MakeOverdue("report", DateTime.UtcNow.AddMinutes(-5));
        await move.StartAsync();
        await move.UntilLoggedAsync(Deployment.Finished);
        await move.AssertRanAsync("alone");
        using var connection = move.New.Storage.GetConnection();
        Assert.Equal("no", connection.GetAllEntriesFromHash(Key)["Busy"]);
    }

    [Theory, OnPostgreSql, OnSqlite]
    public async Task Expired_data_is_removed_without_a_Hangfire_server(string kind)
    {
        await using var move = new Deployment(storages, kind);
        move.InOld(static old =>
        {
            using var transaction = (JobStorageTransaction)old.CreateWriteTransaction();
            transaction.SetRangeInHash("expired", [new("Old", "set")]);
            transaction.ExpireHash("expired", TimeSpan.FromDays(-2));
            transaction.Commit();
        });
        await move.StartAsync(move.Old, choose: static _ => { });
        Assert.Equal(["Old"], FieldsIn(move.New.Storage, "expired"));
        Set(move.New.Storage, "kept", "New");
        await move.UntilAsync(() => FieldsIn(move.Old, "expired").Count == 0);
        Assert.Equal(["New"], FieldsIn(move.Old, "kept"));
    }

    [Theory, OnPostgreSql]
    public async Task Data_is_rolled_back_with_a_transaction_scope(string kind)
    {
        await using var move = new Deployment(storages, kind);
        await move.StartAsync(move.Old, choose: static _ => { });
        foreach (var name in new[] { "Committed", "RolledBack" })
        {
            using var scope = new TransactionScope(
                TransactionScopeOption.Required, new TransactionOptions { IsolationLevel = IsolationLevel.ReadCommitted });
            Set(move.New.Storage, "mine", name);
            if (name == "Committed") scope.Complete();
        }

        Assert.Equal(["Committed"], FieldsIn(move.Old, "mine"));
    }

    [SkipWhileBusy]
    public static void Alone(PerformContext? context) => Work.Run("alone", context);

    private static void Set(JobStorage storage, string key, string name)
    {
        using var connection = storage.GetConnection();
        connection.SetRangeInHash(key, [new(name, "set")]);
    }

    private static List<string> FieldsIn(JobStorage storage, string key)
    {
        using var connection = storage.GetConnection();
        var hash = connection.GetAllEntriesFromHash(key) ?? [];
        return [.. hash.Where(static field => field.Value == "set").Select(static field => field.Key).Order(StringComparer.Ordinal)];
    }
}
