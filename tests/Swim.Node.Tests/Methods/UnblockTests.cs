using Swim.Client;
using Swim.Client.Jobs;
using Xunit;
using static Swim.Node.Tests.Methods.GrantedShop;
using static Swim.Node.Tests.Security.ClosedCluster;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Node.Tests.Methods;

[Trait("Speed", "Slow")]
public sealed class UnblockTests
{
    [Fact]
    public async Task A_retry_adds_only_the_named_handler_to_one_run_and_is_audited()
    {
        await using var shop = await GrantedShop.StartAsync();
        var (run, other) = (await StartBlockedAsync(shop), await CheckOutAsync(shop));
        await PollAsync(async () => $"{await shop.Admin.ExplainAsync(run)}".Contains($"swim retry {run}", StringComparison.Ordinal));

        var response = await UnblockAsync(shop.Admin, run);

        Assert.Contains("bank:charge", Assert.Single(response.Warnings));
        await shop.UntilBlockedAsync(run, "uses depot:ship, for which");
        await UnblockAsync(shop.Caller("depot:ship"), run);
        Assert.Equal(WorkflowState.Succeeded, await shop.OutcomeAsync(run));
        await shop.UntilBlockedAsync(other, "uses bank:charge, for which");
        Assert.Equal(["charge", "ship"], shop.Calls);
        Assert.Equal(
            [$"{run} bank:charge OK", $"{run} depot:ship OK"],
            shop.Cluster.Audit().Where(static line => line["granted"] is not null)
                .Select(static line => $"{line["subject"]} {line["granted"]} {line["result"]}"));
        Assert.Contains($"granted bank:charge to {run}", $"{await shop.Admin.HistoryAsync(new() { WorkflowId = run })}");
    }

    [Fact]
    public async Task A_bulk_retry_a_dry_run_and_a_caller_without_the_grant_add_nothing()
    {
        await using var shop = await GrantedShop.StartAsync();
        var run = await StartBlockedAsync(shop);

        Assert.Equal("NOTHING_TO_RETRY", await RefusalAsync(shop.Admin.RetryAsync(new() { WorkflowId = run, Bulk = true })));
        Assert.Equal("PERMISSION_DENIED", await RefusalAsync(UnblockAsync(shop.Caller("workflows:* depot:*"), run)));
        Assert.Contains("bank:charge", Assert.Single((await UnblockAsync(shop.Admin, run, isDryRun: true)).Warnings));

        Assert.DoesNotContain("granted", $"{await shop.Admin.HistoryAsync(new() { WorkflowId = run })}");
        await shop.UntilBlockedAsync(run, "uses bank:charge, for which");
        Assert.Empty(shop.Calls);
    }

    [Fact]
    public async Task An_administrator_cannot_add_an_excluded_grant()
    {
        await using var shop = await GrantedShop.StartAsync();
        await shop.DeployAsync(static swim => swim.AddWorkflows<UndeclaredMethods>());
        var run = (await shop.Caller("workflows:script").EnqueueAsync((UndeclaredMethods methods) => methods.ScriptAsync())).Id;
        await shop.UntilBlockedAsync(run, "uses hangfire:job, for which");

        var rejection = await Assert.ThrowsAsync<SwimException>(() => UnblockAsync(shop.Admin, run));

        Assert.Equal("PERMISSION_DENIED", rejection.Code);
        Assert.Contains("Cancel the run, and submit it again", rejection.Message);
    }

    [Fact]
    public async Task A_child_method_uses_only_its_own_list_and_is_unblocked_by_its_own_id()
    {
        await using var shop = await GrantedShop.StartAsync();
        await shop.DeployAsync(static swim => swim.AddWorkflows<DeclaredMethods>());
        var run = (await shop.Caller("workflows:parent").EnqueueAsync((DeclaredMethods methods) => methods.ParentAsync())).Id;

        var rejection = await Assert.ThrowsAsync<SwimException>(() => UnblockAsync(shop.Admin, run));
        Assert.Contains("A child workflow lacks the grant depot:ship", rejection.Message);
        Assert.Equal(["charge"], shop.Calls);
        var child = rejection.Message.Split("swim retry ")[1].Split(' ')[0];
        await UnblockAsync(shop.Admin, child);

        Assert.Equal(WorkflowState.Succeeded, await shop.OutcomeAsync(run));
        Assert.Equal(["charge", "ship"], shop.Calls);
    }

    private static async Task<string> CheckOutAsync(GrantedShop shop) =>
        (await shop.Caller("workflows:checkout").EnqueueAsync((UndeclaredMethods methods) => methods.CheckoutAsync())).Id;

    private static async Task<string> StartBlockedAsync(GrantedShop shop)
    {
        await shop.DeployAsync(static swim => swim.AddWorkflows<UndeclaredMethods>());
        var run = await CheckOutAsync(shop);
        await shop.UntilBlockedAsync(run, "uses bank:charge, for which");
        return run;
    }
}
