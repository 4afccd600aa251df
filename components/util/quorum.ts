/** The number of voting members that etcd needs for a quorum: https://etcd.io/docs/v3.6/faq/ */
export const quorumOf = (voters: number) => Math.floor(voters / 2) + 1;

/** The supported numbers of control-plane nodes and etcd members. An even number tolerates no more failures. */
export const clusterSizes = [3, 5, 7];
