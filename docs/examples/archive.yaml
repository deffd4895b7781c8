# Every write goes to a bucket within seconds, and a real server tests the backups each week.
# It needs the bucket, and a Secret zk-s3 with the keys accessKeyId and secretAccessKey.
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  backup:
    store:
      s3:
        bucket: zk-backups
        region: eu-central-1
        credentialsSecret: zk-s3
