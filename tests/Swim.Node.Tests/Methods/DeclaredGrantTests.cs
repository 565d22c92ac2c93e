using Swim.Client;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Core.Workflows;
using Swim.Node.Tests.Security;
using Xunit;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Node.Tests.Methods;

[Trait("Speed", "Slow")]
public sealed class DeclaredGrantTests
{
    [Fact]
    public async Task Deploying_a_list_unblocks_a_run_without_widening_the_token()
    {
        await using var shop = await GrantedShop.StartAsync();
        var earlier = await shop.DeployAsync(static swim => swim.AddWorkflows<UndeclaredMethods>());
        var caller = shop.Caller("workflows:checkout");
        var run = (await caller.EnqueueAsync((UndeclaredMethods methods) => methods.CheckoutAsync())).Id;
        await shop.UntilBlockedAsync(run, "uses bank:charge, for which");

        await earlier.StopAsync();
        await shop.DeployAsync(static swim => swim.AddWorkflows<DeclaredCheckout>());

        Assert.Equal(WorkflowState.Succeeded, await shop.OutcomeAsync(run));
        Assert.Equal(["charge", "ship"], shop.Calls);
        Assert.Equal("PERMISSION_DENIED", await ClosedCluster.RefusalAsync(caller.EnqueueAsync((ShopHandlers steps) => steps.Charge())));
    }

    [Fact]
    public async Task The_list_of_an_implementation_replaces_that_of_its_interface()
    {
        await using var shop = await GrantedShop.StartAsync();
        await shop.DeployAsync(static swim => swim.AddWorkflows<NarrowedCheckout>());

        var run = await shop.Caller("workflows:checkout").EnqueueAsync((NarrowedCheckout checkout) => checkout.CheckoutAsync());

        await shop.UntilBlockedAsync(run.Id, "uses bank:charge, for which");
        Assert.Empty(shop.Calls);
    }

    [Fact]
    public async Task The_worker_still_needs_its_own_grant()
    {
        await using var shop = await GrantedShop.StartAsync();
        await shop.DeployAsync(static swim => swim.AddWorkflows<DeclaredCheckout>(), "serve=workflows bank:charge");

        var run = await shop.Caller("workflows:checkout").EnqueueAsync((DeclaredCheckout checkout) => checkout.CheckoutAsync());

        await shop.UntilBlockedAsync(run.Id, "the grant depot:ship for the worker");
        Assert.Equal(["charge"], shop.Calls);
    }

    [Fact]
    public async Task A_compensation_must_be_listed_and_then_runs()
    {
        await using var shop = await StartAsync();
        var caller = shop.Caller("workflows:*");

        var unlisted = await caller.EnqueueAsync((DeclaredMethods methods) => methods.ChargeWithUnlistedRefundAsync());
        await caller.EnqueueAsync((DeclaredMethods methods) => methods.ChargeAsync(true));

        await shop.UntilBlockedAsync(unlisted.Id, "uses bank:refund, for which");
        await ClosedCluster.UntilAsync(() => shop.Calls.Contains("refund"));
        Assert.Equal(["charge", "refund"], shop.Calls);
    }

    [Fact]
    public async Task A_manual_rollback_needs_the_callers_own_grants()
    {
        await using var shop = await StartAsync();
        var caller = shop.Caller("workflows:undone");
        var run = (await caller.EnqueueAsync((DeclaredMethods methods) => methods.ChargeAsync(false))).Id;
        Assert.Equal(WorkflowState.Succeeded, await shop.OutcomeAsync(run));

        var code = await ClosedCluster.RefusalAsync(caller.RollbackAsync(new V1.RollbackWorkflowRequest { WorkflowId = run }));

        Assert.Equal("PERMISSION_DENIED", code);
    }

    [Fact]
    public async Task A_caller_can_retry_a_failed_step_that_the_list_allowed()
    {
        await using var shop = await StartAsync();
        var caller = shop.Caller("workflows:jam");
        var run = (await caller.EnqueueAsync((DeclaredMethods methods) => methods.JamAsync())).Id;
        Assert.Equal(WorkflowState.Failed, await shop.OutcomeAsync(run));

        Assert.Equal("PERMISSION_DENIED", await ClosedCluster.RefusalAsync(shop.Caller("depot:*").RetryAsync(new() { WorkflowId = run })));
        await caller.RetryAsync(new() { WorkflowId = run });

        Assert.Equal(WorkflowState.Succeeded, await shop.OutcomeAsync(run));
        Assert.Equal(["jam", "jam"], shop.Calls);
    }

    [Fact]
    public async Task A_returned_workflow_has_only_the_submitters_grants()
    {
        await using var shop = await StartAsync();

        var run = await shop.Caller("workflows:plan").EnqueueAsync((DeclaredMethods methods) => methods.PlanAsync());

        Assert.Equal(WorkflowState.Failed, await shop.OutcomeAsync(run.Id));
        Assert.Contains("uses depot:ship, for which", (await run.StatusAsync()).Tasks[0].Error.Message);
        Assert.Empty(shop.Calls);
    }

    [Fact]
    public async Task A_method_that_a_message_starts_uses_only_its_own_list()
    {
        await using var shop = await StartAsync();
        var caller = shop.Caller("workflows:sender workflows:unlisted-sender");

        var unlisted = await caller.EnqueueAsync((DeclaredMethods methods) => methods.SendUnlistedAsync());
        var sender = await caller.EnqueueAsync((DeclaredMethods methods) => methods.SendAsync());

        await shop.UntilBlockedAsync(unlisted.Id, "uses depot:ship, for which");
        Assert.Equal(WorkflowState.Succeeded, await shop.OutcomeAsync(sender.Workflow.Id));
        await shop.UntilBlockedAsync((await sender.Workflow.ResultAsync<string>())!, "uses depot:ship, for which");
        Assert.Equal(["charge"], shop.Calls);
    }

    [Fact]
    public async Task A_method_continues_as_itself_or_as_a_listed_method()
    {
        await using var shop = await StartAsync();
        var caller = shop.Caller("workflows:handover");

        var unlisted = await caller.EnqueueAsync((DeclaredMethods methods) => methods.HandOverAsync(false));
        await shop.UntilBlockedAsync(unlisted.Id, "uses workflows:jam, for which");
        await caller.EnqueueAsync((DeclaredMethods methods) => methods.HandOverAsync(true));

        await ClosedCluster.UntilAsync(() => shop.Calls.Count == 4);
        Assert.Equal(["ship", "ship", "charge", "charge"], shop.Calls);
    }

    [Fact]
    public async Task An_excluded_grant_fails_at_startup()
    {
        await using var shop = await GrantedShop.StartAsync();

        var error = await Assert.ThrowsAnyAsync<Exception>(() => shop.DeployAsync(static swim => swim.AddWorkflows<Overreaching>()));

        Assert.Contains("Grants can't contain 'shell:exec'", error.Message);
    }

    [Theory]
    [InlineData("shell:exec", "can't contain")]
    [InlineData("http:*", "can't contain")]
    [InlineData("http:private", "can't contain")]
    [InlineData("secret:*", "can't contain")]
    [InlineData("hangfire:*", "can't contain")]
    [InlineData("hangfire.mail:job", "can't contain")]
    [InlineData("admin", "is not a grant")]
    [InlineData("serve=bank", "is not a grant")]
    [InlineData("*:*", "is not a grant")]
    [InlineData("bank:ch*", "is not a grant")]
    [InlineData("bank:charge,depot:ship", "is not a grant")]
    public void An_invalid_entry_is_reported_and_covers_nothing(string grant, string error)
    {
        string[] tools = ["shell:exec", "http:private", "secret:key", "hangfire:job", "hangfire.mail:job", "bank:charge"];

        Assert.Contains(error, MethodGrants.FindError(["depot:*", "mcp/files:read", grant]));
        Assert.DoesNotContain(tools, tool => MethodGrants.Covers([grant], tool));
    }

    private static async Task<GrantedShop> StartAsync()
    {
        var shop = await GrantedShop.StartAsync();
        await shop.DeployAsync(static swim => swim.AddWorkflows<DeclaredMethods>());
        return shop;
    }

    public sealed class Overreaching(WorkflowContext wf)
    {
        [SwimWorkflow("overreaching", Grants = "bank:charge shell:exec")]
        public Task RunAsync() => wf.DelayAsync(TimeSpan.FromSeconds(1));
    }
}
