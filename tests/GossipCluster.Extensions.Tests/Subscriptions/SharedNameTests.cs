using System.Collections.Concurrent;
using GossipCluster.Client;
using GossipCluster.Extensions.Subscriptions;
using Microsoft.Extensions.DependencyInjection;
using static GossipCluster.Extensions.Tests.Subscriptions.SubscriptionTests;

namespace GossipCluster.Extensions.Tests.Subscriptions;

/// <summary>Two applications give one name to subscriptions of different classes.</summary>
public sealed class SharedNameTests : ApplicationTest
{
    private readonly ConcurrentQueue<string> _calls = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_class_is_refused_and_gets_no_false_delete(bool hasFirstStopped)
    {
        await Node.Client.Documents.PutAsync<Pet>("b", "pet/tom", new Cat("Tom"), cancel: Cancel);
        await using var first = await SubscribeAsync<Cat>();
        await first.WaitIdleAsync();
        if (hasFirstStopped) await first.StopAsync();

        await AssertRefusedAsync<Dog>("""the key prefix "pet/" and the discriminator "dog".""");
        await AssertRefusedAsync<Pet>("""the key prefix "pet/".""");
        await AssertRefusedAsync<Note>("any key.");

        Assert.Equal(["pet/tom"], _calls);
    }

    [Fact]
    public async Task A_claim_checks_the_purpose_too_and_records_without_one_are_taken_over()
    {
        await ClaimAsync(purpose: null);
        await ClaimAsync("cats");

        await Assert.ThrowsAsync<InvalidOperationException>(() => ClaimAsync("dogs"));
        await ClaimAsync("cats");
    }

    [Fact]
    public async Task The_name_is_free_again_after_its_subscription_was_deleted()
    {
        await Node.Client.Documents.PutAsync<Pet>("b", "pet/rex", new Dog("Rex"), cancel: Cancel);
        await using (var first = await SubscribeAsync<Cat>()) await first.WaitIdleAsync();
        await using var second = await SubscribeAsync<Dog>();

        await Node.Client.DeleteSubscriptionAsync(Subscriber.Name, "documents", "b", Cancel);

        await second.WaitIdleAsync();
        Assert.Equal(["pet/rex"], _calls);
    }

    private async Task AssertRefusedAsync<T>(string purpose)
        where T : class
    {
        await using var second = await SubscribeAsync<T>();
        await second.WaitForAsync(
            """Degraded: The subscription is interrupted: The subscription mail is for documents with the key prefix "pet/" and the """
            + $"""discriminator "cat", but this handler is for those with {purpose} """
            + "Give it another name, or first call DeleteSubscriptionAsync.");
    }

    private Task<Subscriber> SubscribeAsync<T>()
        where T : class =>
        Subscriber.StartAsync<T>(Node.Client, changed =>
        {
            _calls.Enqueue(changed.Key);
            return Task.CompletedTask;
        });

    private async Task ClaimAsync(string? purpose)
    {
        Clock.Advance(TimeSpan.FromSeconds(2));
        var lease = await Node.Client.Leases.TryAcquireAsync("leases", "mail", "test", TimeSpan.FromSeconds(1), Cancel);
        await new Records(Node.Client, new SubscriptionId("mail", "documents", "b"), purpose).ClaimAsync(lease!, Cancel);
    }
}
